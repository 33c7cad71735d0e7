//! The fields of pods and their volumes.

use crate::marks::{Marks, gap, marks};

/// The volumes that need a storage system or its driver.
const DRIVERS: &str = "awsElasticBlockStore azureDisk azureFile cephfs cinder fc flexVolume flocker gcePersistentDisk \
         glusterfs iscsi nfs photonPersistentDisk portworxVolume quobyte rbd scaleIO storageos vsphereVolume";
const NO_CSI: &str =
    "no CSI driver runs here, so the pod waits for its volume; use hostPath, local or local-path-provisioner";
const NO_DRIVER: &str = "no server or driver provides the volume, so it is at most an empty directory; use hostPath, local or \
         local-path-provisioner";

pub(super) static TYPES: &[Marks] = &[
    marks("Pod", "spec"),
    marks(
        "PodSpec",
        "activeDeadlineSeconds affinity automountServiceAccountToken containers dnsConfig dnsPolicy \
         enableServiceLinks ephemeralContainers hostAliases hostNetwork hostname imagePullSecrets \
         initContainers nodeName nodeSelector os overhead preemptionPolicy priority priorityClassName \
         readinessGates resourceClaims resources restartPolicy runtimeClassName schedulerName schedulingGates \
         securityContext serviceAccount serviceAccountName setHostnameAsFQDN shareProcessNamespace subdomain \
         terminationGracePeriodSeconds tolerations topologySpreadConstraints volumes",
    )
    .gaps(&[
        gap("hostPID hostIPC", "the container sees only its own processes; to see those of the node, use ssh"),
        gap("hostUsers", "/proc/self/uid_map shows the namespace, but processes and files keep their users")
            .only("false"),
        gap("hostnameOverride", "the host name is that of the pod; use hostname"),
        gap("schedulingGroup", "each pod is scheduled by itself"),
    ]),
    marks("PodResourceClaim", "name resourceClaimName resourceClaimTemplateName"),
    marks("Affinity", "nodeAffinity podAffinity podAntiAffinity"),
    marks(
        "NodeAffinity",
        "preferredDuringSchedulingIgnoredDuringExecution requiredDuringSchedulingIgnoredDuringExecution",
    ),
    marks("PreferredSchedulingTerm", "preference weight"),
    marks("NodeSelectorTerm", "matchExpressions matchFields"),
    marks("NodeSelectorRequirement", "key operator values"),
    marks("NodeSelector", "nodeSelectorTerms"),
    marks(
        "PodAffinity",
        "preferredDuringSchedulingIgnoredDuringExecution requiredDuringSchedulingIgnoredDuringExecution",
    ),
    marks("WeightedPodAffinityTerm", "podAffinityTerm weight"),
    marks("PodAffinityTerm", "labelSelector matchLabelKeys namespaceSelector namespaces topologyKey")
        .gaps(&[gap("mismatchLabelKeys", "the term uses only its labelSelector")]),
    marks("LabelSelector", "matchExpressions matchLabels"),
    marks("LabelSelectorRequirement", "key operator values"),
    marks(
        "PodAntiAffinity",
        "preferredDuringSchedulingIgnoredDuringExecution requiredDuringSchedulingIgnoredDuringExecution",
    ),
    marks(
        "Container",
        "args command env envFrom image imagePullPolicy lifecycle livenessProbe name ports readinessProbe \
         resizePolicy resources restartPolicy securityContext startupProbe stdin targetContainerName \
         terminationMessagePath terminationMessagePolicy tty volumeMounts workingDir",
    )
    .inert("stdinOnce")
    .gaps(&[
        gap("restartPolicyRules", "restartPolicy alone decides about a restart"),
        gap("volumeDevices", "the container gets no block device; use volumeMounts"),
    ]),
    marks("EnvVar", "name value valueFrom"),
    marks("EnvVarSource", "configMapKeyRef fieldRef fileKeyRef resourceFieldRef secretKeyRef"),
    marks("FileKeySelector", "key optional path volumeName"),
    marks("ConfigMapKeySelector", "key name optional"),
    marks("ObjectFieldSelector", "fieldPath"),
    marks("ResourceFieldSelector", "containerName divisor resource"),
    marks("SecretKeySelector", "key name optional"),
    marks("EnvFromSource", "configMapRef prefix secretRef"),
    marks("ConfigMapEnvSource", "name optional"),
    marks("SecretEnvSource", "name optional"),
    marks("Lifecycle", "postStart preStop").gaps(&[gap("stopSignal", "the container gets SIGTERM").unless("SIGTERM")]),
    marks("LifecycleHandler", "exec httpGet sleep tcpSocket"),
    marks("ExecAction", "command"),
    marks("HTTPGetAction", "host path port scheme").gaps(&[gap("httpHeaders", "the request is sent without them")]),
    marks("SleepAction", "seconds"),
    marks("TCPSocketAction", "host port"),
    marks(
        "Probe",
        "exec failureThreshold grpc httpGet initialDelaySeconds periodSeconds successThreshold tcpSocket \
         terminationGracePeriodSeconds timeoutSeconds",
    ),
    marks("GRPCAction", "port service"),
    marks("ContainerPort", "containerPort hostPort name protocol").gaps(&[gap(
        "hostIP",
        "the port opens on every address of the node; only the scheduler reads it",
    )
    .unless("0.0.0.0")]),
    marks("ContainerResizePolicy", "resourceName restartPolicy"),
    marks("ResourceRequirements", "claims limits requests"),
    marks("ResourceClaim", "name request"),
    marks(
        "SecurityContext",
        "allowPrivilegeEscalation appArmorProfile capabilities privileged readOnlyRootFilesystem runAsGroup \
         runAsNonRoot runAsUser seccompProfile",
    )
    .inert("windowsOptions")
    .gaps(&[
        gap("seLinuxOptions", "containers have no such isolation here, so only admission checks it"),
        gap("procMount", "containers have no such isolation here, so only admission checks it").unless("Default"),
    ]),
    marks("AppArmorProfile", "localhostProfile type"),
    marks("Capabilities", "add drop"),
    marks("SeccompProfile", "localhostProfile type"),
    marks("VolumeMount", "mountPath name readOnly subPath subPathExpr").inert("recursiveReadOnly").gaps(&[gap(
        "mountPropagation",
        "later mounts are not passed between the node and the container",
    )
    .unless("None")]),
    marks("PodDNSConfig", "nameservers options searches"),
    marks("PodDNSConfigOption", "name value"),
    marks("HostAlias", "hostnames ip"),
    marks("LocalObjectReference", "name"),
    marks("PodOS", "").gaps(&[gap("name", "all nodes run Linux, and start the pod anyway").unless("linux")]),
    marks("PodReadinessGate", "conditionType"),
    marks("PodSchedulingGate", "name"),
    marks(
        "PodSecurityContext",
        "appArmorProfile fsGroup runAsGroup runAsNonRoot runAsUser seccompProfile supplementalGroups sysctls",
    )
    .inert("seLinuxChangePolicy supplementalGroupsPolicy windowsOptions")
    .gaps(&[
        gap("fsGroupChangePolicy", "the group of all files is set at every start").only("OnRootMismatch"),
        gap("seLinuxOptions", "containers have no such isolation here, so only admission checks it"),
    ]),
    marks("Sysctl", "name value"),
    marks("Toleration", "effect key operator tolerationSeconds value"),
    marks(
        "TopologySpreadConstraint",
        "labelSelector matchLabelKeys maxSkew minDomains nodeAffinityPolicy nodeTaintsPolicy topologyKey \
         whenUnsatisfiable",
    ),
    marks(
        "Volume",
        "configMap downwardAPI emptyDir ephemeral hostPath image name persistentVolumeClaim projected secret",
    )
    .gaps(&[
        gap(DRIVERS, NO_DRIVER),
        gap("csi", NO_CSI),
        gap("gitRepo", "the volume is empty; clone in an init container"),
    ]),
    marks("ConfigMapVolumeSource", "defaultMode items name optional"),
    marks("KeyToPath", "key mode path"),
    marks("DownwardAPIVolumeSource", "defaultMode items"),
    marks("DownwardAPIVolumeFile", "fieldRef mode path resourceFieldRef"),
    marks("EmptyDirVolumeSource", "medium sizeLimit"),
    marks("EphemeralVolumeSource", "volumeClaimTemplate"),
    marks("PersistentVolumeClaimTemplate", "spec"),
    marks("PersistentVolumeClaimSpec", "accessModes resources selector storageClassName volumeName").gaps(&[
        gap("dataSource dataSourceRef", "the new volume is empty"),
        gap("volumeMode", "the volume is a directory").only("Block"),
        gap("volumeAttributesClassName", "no driver changes the volume"),
    ]),
    marks("VolumeResourceRequirements", "limits requests"),
    marks("HostPathVolumeSource", "path type"),
    marks("ImageVolumeSource", "pullPolicy reference"),
    marks("PersistentVolumeClaimVolumeSource", "claimName readOnly"),
    marks("ProjectedVolumeSource", "defaultMode sources"),
    marks("VolumeProjection", "configMap downwardAPI secret serviceAccountToken")
        .gaps(&[gap("clusterTrustBundle podCertificate", "the volume lacks these files; use a ConfigMap or a Secret")]),
    marks("ConfigMapProjection", "items name optional"),
    marks("DownwardAPIProjection", "items"),
    marks("SecretProjection", "items name optional"),
    marks("ServiceAccountTokenProjection", "audience expirationSeconds path"),
    marks("SecretVolumeSource", "defaultMode items optional secretName"),
    marks("PersistentVolume", "spec"),
    marks(
        "PersistentVolumeSpec",
        "accessModes capacity claimRef hostPath local nodeAffinity persistentVolumeReclaimPolicy \
         storageClassName",
    )
    .gaps(&[
        gap(DRIVERS, NO_DRIVER),
        gap("csi", NO_CSI),
        gap("mountOptions", "the volume is mounted without them"),
        gap("volumeMode", "the volume is a directory").only("Block"),
        gap("volumeAttributesClassName", "no driver changes the volume"),
    ]),
    marks("ObjectReference", "fieldPath name namespace resourceVersion uid"),
    marks("LocalVolumeSource", "path").inert("fsType"),
    marks("VolumeNodeAffinity", "required"),
    marks("PersistentVolumeClaim", "spec"),
];
