//! Names that the real programs do not have. They are no gap, but the programs ignore them, so a typo is hard to find.

use crate::marks::{Mark, Marks};

/// Settings that exist, whether or not they have a mark (`k8s.io/kubelet/config/v1beta1`, `k8s.io/kube-proxy/config`).
const KUBELET: &str = "address authentication authorization cgroupDriver cgroupRoot cgroupsPerQOS \
    configMapAndSecretChangeDetectionStrategy containerLogMaxFiles containerLogMaxSize \
    containerLogMaxWorkers containerLogMonitorInterval containerRuntimeEndpoint contentType cpuCFSQuota \
    cpuCFSQuotaPeriod cpuManagerPolicy cpuManagerPolicyOptions cpuManagerReconcilePeriod \
    crashLoopBackOff enableContentionProfiling enableControllerAttachDetach enableDebugFlagsHandler \
    enableDebuggingHandlers enableProfilingHandler enableServer enableSystemLogHandler \
    enableSystemLogQuery enforceNodeAllocatable eventBurst eventRecordQPS evictionHard \
    evictionMaxPodGracePeriod evictionMinimumReclaim evictionPressureTransitionPeriod failCgroupV1 \
    failSwapOn fileCheckFrequency hairpinMode healthzBindAddress healthzPort httpCheckFrequency \
    imageGCHighThresholdPercent imageGCLowThresholdPercent imageMaximumGCAge imageMinimumGCAge \
    imagePullCredentialsVerificationPolicy imageServiceEndpoint iptablesDropBit iptablesMasqueradeBit \
    kernelMemcgNotification kubeAPIBurst kubeAPIQPS kubeReservedCgroup kubeletCgroups \
    localStorageCapacityIsolation logging makeIPTablesUtilChains maxOpenFiles maxParallelImagePulls \
    maxPods memoryManagerPolicy memoryReservationPolicy memorySwap memoryThrottlingFactor \
    mergeDefaultEvictionSettings nodeLeaseDurationSeconds nodeStatusMaxImages nodeStatusReportFrequency \
    nodeStatusUpdateFrequency oomScoreAdj podCIDR podLogsDir podPidsLimit podsPerCore port \
    preloadedImagesVerificationAllowlist protectKernelDefaults providerID qosReserved registerNode \
    registerWithTaints registryBurst registryPullQPS reservedMemory reservedSystemCPUs resolvConf \
    runOnce runtimeRequestTimeout seccompDefault serializeImagePulls showHiddenMetricsForVersion \
    shutdownGracePeriod shutdownGracePeriodByPodPriority shutdownGracePeriodCriticalPods \
    singleProcessOOMKill staticPodURLHeader streamingConnectionIdleTimeout syncFrequency systemCgroups \
    systemReservedCgroup tlsCertFile tlsCipherSuites tlsCurvePreferences tlsMinVersion tlsPrivateKeyFile \
    topologyManagerPolicy topologyManagerPolicyOptions topologyManagerScope tracing userNamespaces \
    volumePluginDir volumeStatsAggPeriod";
const PROXY: &str = "bindAddressHardFail configSyncPeriod conntrack detectLocal detectLocalMode enableProfiling \
    featureGates healthzBindAddress hostnameOverride iptables ipvs metricsBindAddress nftables \
    nodePortAddresses oomScoreAdj portRange showHiddenMetricsForVersion windowsRunAsService winkernel";

/// Whether it is certain that a file of this kind has no such setting.
pub(crate) fn is_unknown(marks: &Marks, name: &str) -> bool {
    let known = match marks.subject {
        "KubeletConfiguration" => KUBELET,
        "KubeProxyConfiguration" => PROXY,
        "Corefile" => kube_runtime::flags::DIRECTIVES,
        _ => return false,
    };
    matches!(marks.of(name), Mark::Unmarked) && !known.split(' ').any(|known| known == name)
}

/// Whether two names differ only in case, or in at most two adjacent letters.
pub(crate) fn is_alike(one: &str, other: &str) -> bool {
    let same = |(a, b): &(u8, u8)| a.eq_ignore_ascii_case(b);
    let start = one.bytes().zip(other.bytes()).take_while(same).count();
    let end = one.bytes().rev().zip(other.bytes().rev()).take_while(same).count();
    one.len().abs_diff(other.len()) <= 1 && start + end + 2 >= one.len().max(other.len()).max(5)
}

/// The notice for an unknown name, with a similar one from a list.
pub(crate) fn misspelt(subject: &str, name: &str, known: &str) -> String {
    let hint = match known.split(' ').find(|known| is_alike(known, name)) {
        Some(meant) => format!("You probably mean {meant}"),
        None => "Check its spelling and its indentation".to_owned(),
    };
    format!("There is no {name} in {subject}, here or on a real cluster. {hint}.")
}
