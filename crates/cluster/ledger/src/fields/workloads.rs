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
        gap(
            "loadBalancerSourceRanges",
            "Clients can connect from any address. To restrict access, use a NetworkPolicy.",
        ),
        gap(
            "trafficDistribution",
            "Requests go to all endpoints, not only to the closest ones. To keep requests on the client's node, \
             set `internalTrafficPolicy` to `Local`.",
        ),
        gap("ipFamilies", "The cluster has only IPv4 addresses, so a Service cannot use IPv6.").only("IPv6"),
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
        "Nothing provides custom or external metrics here, so the autoscaler reports an error. Scale on CPU \
             or memory usage instead.",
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
        .gaps(&[gap("hints", "Requests go to all endpoints of the Service, regardless of the hints.")]),
    marks("EndpointConditions", "ready serving terminating"),
    marks("discovery.EndpointPort", "appProtocol name port protocol"),
    marks("IngressClass", "spec"),
    marks("IngressClassSpec", "").gaps(&[
        gap("parameters", "The Ingress controller does not read the parameters."),
        gap(
            "controller",
            "The only Ingress controller that you can install here is ingress-nginx. To use it, set this field \
             to `k8s.io/ingress-nginx`.",
        )
        .unless("k8s.io/ingress-nginx"),
    ]),
    marks("Ingress", "spec"),
    marks("IngressSpec", "defaultBackend ingressClassName rules tls"),
    marks("IngressBackend", "service")
        .gaps(&[gap("resource", "An Ingress can send requests only to a Service, not to another kind of object.")]),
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
        "`runc` is the only container runtime on the nodes. A pod that needs another runtime does not \
             start.",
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
        .gaps(&[gap(
            "preventPodSchedulingIfMissing storageCapacity",
            "The scheduler does not check whether a node has the storage driver, or whether the driver has \
             enough free space.",
        )]),
    marks("CSINode", "").gaps(&[gap(
        "spec",
        "No CSI storage driver runs here. To have volumes created for you, install the add-on \
             local-path-provisioner.",
    )]),
    marks("CSIStorageCapacity", "").gaps(&[gap(
        "capacity maximumVolumeSize nodeTopology storageClassName",
        "The scheduler does not consider free storage space when it chooses a node.",
    )]),
    marks("StorageClass", "allowVolumeExpansion reclaimPolicy volumeBindingMode").gaps(&[
        gap("allowedTopologies", "A volume can be created on any node, even on a node that you have not allowed."),
        gap("mountOptions parameters", "New volumes do not get the mount options or the parameters of the class."),
        gap(
            "provisioner",
            "The only provisioner that can create volumes here is `rancher.io/local-path`, from the add-on \
             local-path-provisioner. If you set another provisioner, you have to create the PersistentVolumes \
             yourself.",
        )
        .unless("kubernetes.io/no-provisioner rancher.io/local-path"),
    ]),
    marks("VolumeAttachment", "").gaps(&[gap(
        "spec",
        "No CSI storage driver runs here to attach the volume. To mark the volume as attached, set \
             `status.attached` yourself.",
    )]),
    marks("VolumeAttributesClass", "").gaps(&[gap(
        "driverName parameters",
        "Volumes stay as they are, because no storage driver runs here to apply the attributes.",
    )]),
];
