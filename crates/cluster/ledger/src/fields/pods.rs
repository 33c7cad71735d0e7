//! The fields of pods and their volumes.

use crate::marks::{Marks, gap, marks};

/// The volumes that need a storage system or its driver.
const DRIVERS: &str = "awsElasticBlockStore azureDisk azureFile cephfs cinder fc flexVolume flocker gcePersistentDisk \
         glusterfs iscsi nfs photonPersistentDisk portworxVolume quobyte rbd scaleIO storageos vsphereVolume";
const NO_CSI: &str = "No CSI storage driver runs here, so the pod keeps waiting for its volume. Use a `hostPath` or `local` volume \
     instead, or install the add-on local-path-provisioner.";
const NO_DRIVER: &str = "No storage system runs here to provide the volume. If the pod starts, it gets an empty directory. Use a \
     `hostPath` or `local` volume instead, or install the add-on local-path-provisioner.";
const NO_BLOCKS: &str = "The volume is always a directory, even if you ask for a block device with the value `Block`.";
const NO_ATTRIBUTES: &str = "The volume stays as it is, because no storage driver runs here to apply the attributes.";
const ONLY_ADMISSION: &str = "The field has no effect on the container. The API server can still reject a pod if the value \
     violates a security policy.";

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
        gap("hostIPC", "The container cannot use the shared memory of the node."),
        gap(
            "hostPID",
            "The container sees only its own processes. To see the processes of the node, log in to the node \
             with `ssh`.",
        ),
        gap(
            "hostUsers",
            "The value `false` normally maps the user IDs in a container to different IDs on the node. Here, \
             the file `/proc/self/uid_map` shows such a mapping, but the IDs of processes and files do not \
             change.",
        )
        .only("false"),
        gap("hostnameOverride", "The pod's host name does not change. To change it, set the field `hostname` instead."),
        gap("schedulingGroup", "The scheduler places pods one at a time, not as a group."),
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
        .gaps(&[gap("mismatchLabelKeys", "The scheduler ignores these label keys when it looks for matching pods.")]),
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
        gap(
            "restartPolicyRules",
            "The kubelet ignores these rules. Only `restartPolicy` determines whether the container restarts.",
        ),
        gap(
            "volumeDevices",
            "The container does not get a block device. Mount the volume as a directory with `volumeMounts` \
             instead.",
        ),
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
    marks("Lifecycle", "postStart preStop").gaps(&[gap(
        "stopSignal",
        "The container is always stopped with the signal `SIGTERM`, whichever signal you set.",
    )
    .unless("SIGTERM")]),
    marks("LifecycleHandler", "exec httpGet sleep tcpSocket"),
    marks("ExecAction", "command"),
    marks("HTTPGetAction", "host path port scheme")
        .gaps(&[gap("httpHeaders", "The kubelet sends the request without your headers.")]),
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
        "The port opens on every address of the node, whichever address you set. The scheduler still uses \
             your address to check for port conflicts.",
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
    .gaps(&[gap("seLinuxOptions", ONLY_ADMISSION), gap("procMount", ONLY_ADMISSION).unless("Default")]),
    marks("AppArmorProfile", "localhostProfile type"),
    marks("Capabilities", "add drop"),
    marks("SeccompProfile", "localhostProfile type"),
    marks("VolumeMount", "mountPath name readOnly subPath subPathExpr").inert("recursiveReadOnly").gaps(&[gap(
        "mountPropagation",
        "If you mount something inside the volume while the container runs, the new mount is not shared \
             between the node and the container.",
    )
    .unless("None")]),
    marks("PodDNSConfig", "nameservers options searches"),
    marks("PodDNSConfigOption", "name value"),
    marks("HostAlias", "hostnames ip"),
    marks("LocalObjectReference", "name"),
    marks("PodOS", "").gaps(&[gap(
        "name",
        "All nodes run Linux, and they start a pod even if it asks for another operating system.",
    )
    .unless("linux")]),
    marks("PodReadinessGate", "conditionType"),
    marks("PodSchedulingGate", "name"),
    marks(
        "PodSecurityContext",
        "appArmorProfile fsGroup runAsGroup runAsNonRoot runAsUser seccompProfile supplementalGroups sysctls",
    )
    .inert("seLinuxChangePolicy supplementalGroupsPolicy windowsOptions")
    .gaps(&[
        gap(
            "fsGroupChangePolicy",
            "The kubelet sets the group of all files in the volume every time the pod starts, even with the \
             value `OnRootMismatch`.",
        )
        .only("OnRootMismatch"),
        gap("seLinuxOptions", ONLY_ADMISSION),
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
        gap("gitRepo", "The volume stays empty. Clone the repository in an init container instead."),
    ]),
    marks("ConfigMapVolumeSource", "defaultMode items name optional"),
    marks("KeyToPath", "key mode path"),
    marks("DownwardAPIVolumeSource", "defaultMode items"),
    marks("DownwardAPIVolumeFile", "fieldRef mode path resourceFieldRef"),
    marks("EmptyDirVolumeSource", "medium sizeLimit"),
    marks("EphemeralVolumeSource", "volumeClaimTemplate"),
    marks("PersistentVolumeClaimTemplate", "spec"),
    marks("PersistentVolumeClaimSpec", "accessModes resources selector storageClassName volumeName").gaps(&[
        gap("dataSource dataSourceRef", "No data is copied from the source, so the new volume is empty."),
        gap("volumeMode", NO_BLOCKS).only("Block"),
        gap("volumeAttributesClassName", NO_ATTRIBUTES),
    ]),
    marks("VolumeResourceRequirements", "limits requests"),
    marks("HostPathVolumeSource", "path type"),
    marks("ImageVolumeSource", "pullPolicy reference"),
    marks("PersistentVolumeClaimVolumeSource", "claimName readOnly"),
    marks("ProjectedVolumeSource", "defaultMode sources"),
    marks("VolumeProjection", "configMap downwardAPI secret serviceAccountToken").gaps(&[gap(
        "clusterTrustBundle podCertificate",
        "The certificate files do not appear in the volume. Put the certificates in a ConfigMap or a Secret \
             instead.",
    )]),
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
        gap("mountOptions", "The volume is mounted without your options."),
        gap("volumeMode", NO_BLOCKS).only("Block"),
        gap("volumeAttributesClassName", NO_ATTRIBUTES),
    ]),
    marks("ObjectReference", "fieldPath name namespace resourceVersion uid"),
    marks("LocalVolumeSource", "path").inert("fsType"),
    marks("VolumeNodeAffinity", "required"),
    marks("PersistentVolumeClaim", "spec"),
];
