//! The fields of workloads, and of the kinds for their network, storage and resources.

use crate::marks::{Marks, gap, marks};

pub(super) static TYPES: &[Marks] = &[
    marks("ConfigMap", "binaryData data immutable"),
    marks("Endpoints", "subsets"),
    marks("EndpointSubset", "addresses notReadyAddresses ports"),
    marks("EndpointAddress", "hostname ip nodeName targetRef"),
    marks("EndpointPort", "appProtocol name port protocol"),
    marks("LimitRange", "spec"),
    marks("LimitRangeSpec", "limits"),
    marks("LimitRangeItem", "default defaultRequest max maxLimitRequestRatio min type"),
    marks("Namespace", "spec"),
    marks("NamespaceSpec", "finalizers"),
    marks("Node", "spec"),
    marks("NodeSpec", "podCIDR podCIDRs taints unschedulable").inert("configSource externalID providerID"),
    marks("Taint", "effect key timeAdded value"),
    marks("PodTemplate", "template"),
    marks("PodTemplateSpec", "spec"),
    marks("ReplicationController", "spec"),
    marks("ReplicationControllerSpec", "minReadySeconds replicas selector template"),
    marks("ResourceQuota", "spec"),
    marks("ResourceQuotaSpec", "hard scopeSelector scopes"),
    marks("ScopeSelector", "matchExpressions"),
    marks("ScopedResourceSelectorRequirement", "operator scopeName values"),
    marks("Secret", "data immutable stringData type"),
    marks("ServiceAccount", "automountServiceAccountToken imagePullSecrets secrets"),
    marks("Service", "spec"),
    marks(
        "ServiceSpec",
        "allocateLoadBalancerNodePorts clusterIP clusterIPs externalIPs externalName externalTrafficPolicy \
         healthCheckNodePort internalTrafficPolicy ipFamilyPolicy loadBalancerClass loadBalancerIP ports \
         publishNotReadyAddresses selector sessionAffinity sessionAffinityConfig type",
    )
    .gaps(&[
        gap("loadBalancerSourceRanges", "all clients can connect; use a NetworkPolicy"),
        gap("trafficDistribution", "requests go to all endpoints; use internalTrafficPolicy"),
        gap("ipFamilies", "the cluster has only IPv4").only("IPv6"),
    ]),
    marks("ServicePort", "appProtocol name nodePort port protocol targetPort"),
    marks("SessionAffinityConfig", "clientIP"),
    marks("ClientIPConfig", "timeoutSeconds"),
    marks("ControllerRevision", "revision").inert("data"),
    marks("DaemonSet", "spec"),
    marks("DaemonSetSpec", "minReadySeconds revisionHistoryLimit selector template updateStrategy"),
    marks("DaemonSetUpdateStrategy", "rollingUpdate type"),
    marks("RollingUpdateDaemonSet", "maxSurge maxUnavailable"),
    marks("Deployment", "spec"),
    marks(
        "DeploymentSpec",
        "minReadySeconds paused progressDeadlineSeconds replicas revisionHistoryLimit selector strategy \
         template",
    ),
    marks("DeploymentStrategy", "rollingUpdate type"),
    marks("RollingUpdateDeployment", "maxSurge maxUnavailable"),
    marks("ReplicaSet", "spec"),
    marks("ReplicaSetSpec", "minReadySeconds replicas selector template"),
    marks("StatefulSet", "spec"),
    marks(
        "StatefulSetSpec",
        "minReadySeconds ordinals persistentVolumeClaimRetentionPolicy podManagementPolicy replicas \
         revisionHistoryLimit selector serviceName template updateStrategy volumeClaimTemplates",
    ),
    marks("StatefulSetOrdinals", "start"),
    marks("StatefulSetPersistentVolumeClaimRetentionPolicy", "whenDeleted whenScaled"),
    marks("StatefulSetUpdateStrategy", "rollingUpdate type"),
    marks("RollingUpdateStatefulSetStrategy", "maxUnavailable partition"),
    marks("HorizontalPodAutoscaler", "spec"),
    marks("HorizontalPodAutoscalerSpec", "behavior maxReplicas metrics minReplicas scaleTargetRef"),
    marks("HorizontalPodAutoscalerBehavior", "scaleDown scaleUp"),
    marks("HPAScalingRules", "policies selectPolicy stabilizationWindowSeconds tolerance"),
    marks("HPAScalingPolicy", "periodSeconds type value"),
    marks("MetricSpec", "containerResource resource type").gaps(&[gap(
        "external object pods",
        "no adapter provides such metrics, so the autoscaler reports an error; use cpu or memory",
    )]),
    marks("ContainerResourceMetricSource", "container name target"),
    marks("MetricTarget", "averageUtilization averageValue type value"),
    marks("ResourceMetricSource", "name target"),
    marks("CrossVersionObjectReference", "name"),
    marks("CronJob", "spec"),
    marks(
        "CronJobSpec",
        "concurrencyPolicy failedJobsHistoryLimit jobTemplate schedule startingDeadlineSeconds \
         successfulJobsHistoryLimit suspend timeZone",
    ),
    marks("JobTemplateSpec", "spec"),
    marks(
        "JobSpec",
        "activeDeadlineSeconds backoffLimit backoffLimitPerIndex completionMode completions managedBy \
         manualSelector maxFailedIndexes parallelism podFailurePolicy podReplacementPolicy selector \
         successPolicy suspend template ttlSecondsAfterFinished",
    ),
    marks("PodFailurePolicy", "rules"),
    marks("PodFailurePolicyRule", "action onExitCodes onPodConditions"),
    marks("PodFailurePolicyOnExitCodesRequirement", "containerName operator values"),
    marks("PodFailurePolicyOnPodConditionsPattern", "type"),
    marks("SuccessPolicy", "rules"),
    marks("SuccessPolicyRule", "succeededCount succeededIndexes"),
    marks("Job", "spec"),
    marks("EndpointSlice", "addressType endpoints ports"),
    marks("Endpoint", "addresses conditions hostname nodeName targetRef zone")
        .inert("deprecatedTopology")
        .gaps(&[gap("hints", "requests go to all endpoints")]),
    marks("EndpointConditions", "ready serving terminating"),
    marks("discovery.EndpointPort", "appProtocol name port protocol"),
    marks("IngressClass", "spec"),
    marks("IngressClassSpec", "").gaps(&[
        gap("parameters", "the controller does not read them"),
        gap("controller", "no such controller runs here; install ingress-nginx").unless("k8s.io/ingress-nginx"),
    ]),
    marks("Ingress", "spec"),
    marks("IngressSpec", "defaultBackend ingressClassName rules tls"),
    marks("IngressBackend", "service").gaps(&[gap("resource", "only a Service can be a backend")]),
    marks("IngressServiceBackend", "name port"),
    marks("ServiceBackendPort", "name number"),
    marks("IngressRule", "host http"),
    marks("HTTPIngressRuleValue", "paths"),
    marks("HTTPIngressPath", "backend path pathType"),
    marks("IngressTLS", "hosts secretName"),
    marks("IPAddress", "spec"),
    marks("IPAddressSpec", "parentRef"),
    marks("ParentReference", "group name namespace resource"),
    marks("NetworkPolicy", "spec"),
    marks("NetworkPolicySpec", "egress ingress podSelector policyTypes"),
    marks("NetworkPolicyEgressRule", "ports to"),
    marks("NetworkPolicyPort", "endPort port protocol"),
    marks("NetworkPolicyPeer", "ipBlock namespaceSelector podSelector"),
    marks("IPBlock", "cidr except"),
    marks("NetworkPolicyIngressRule", "from ports"),
    marks("ServiceCIDR", "spec"),
    marks("ServiceCIDRSpec", "cidrs"),
    marks("RuntimeClass", "overhead scheduling").gaps(&[gap(
        "handler",
        "nodes have only runc, so pods of this class do not start",
    )
    .unless("runc")]),
    marks("Overhead", "podFixed"),
    marks("Scheduling", "nodeSelector tolerations"),
    marks("PodDisruptionBudget", "spec"),
    marks("PodDisruptionBudgetSpec", "maxUnavailable minAvailable selector unhealthyPodEvictionPolicy"),
    marks("PriorityClass", "description globalDefault preemptionPolicy value"),
    marks("CSIDriver", "spec"),
    marks("CSIDriverSpec", "attachRequired")
        .inert(
            "fsGroupPolicy nodeAllocatableUpdatePeriodSeconds podInfoOnMount requiresRepublish seLinuxMount \
         serviceAccountTokenInSecrets tokenRequests volumeLifecycleModes",
        )
        .gaps(&[gap("preventPodSchedulingIfMissing storageCapacity", "the scheduler does not check it")]),
    marks("CSINode", "").gaps(&[gap("spec", "no CSI driver runs here; use local-path-provisioner")]),
    marks("CSIStorageCapacity", "").gaps(&[gap(
        "capacity maximumVolumeSize nodeTopology storageClassName",
        "the scheduler ignores the capacity of storage",
    )]),
    marks("StorageClass", "allowVolumeExpansion reclaimPolicy volumeBindingMode").gaps(&[
        gap("allowedTopologies", "volumes are created on any node"),
        gap("mountOptions parameters", "volumes are created without them"),
        gap(
            "provisioner",
            "nothing creates volumes for this class; create them yourself, or install local-path-provisioner",
        )
        .unless("kubernetes.io/no-provisioner rancher.io/local-path"),
    ]),
    marks("VolumeAttachment", "").gaps(&[gap("spec", "no CSI driver runs here; set status.attached in its place")]),
    marks("VolumeAttributesClass", "").gaps(&[gap("driverName parameters", "no CSI driver changes volumes")]),
];
