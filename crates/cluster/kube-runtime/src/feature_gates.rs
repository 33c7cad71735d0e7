//! The names of the feature gates (`pkg/features`, `component-base/featuregate`). An unknown one prevents the start of
//! a component. Setting a known one changes nothing in the simulation.

/// The gates that can be set: those in the help of release 1.34, and later ones from the documentation.
const OPEN: &str = "APIResponseCompression APIServerIdentity APIServingWithRoutine AllAlpha AllBeta AllowDNSOnlyNodeCSR \
    AllowInsecureKubeletCertificateSigningRequests AllowOverwriteTerminationGracePeriodSeconds \
    AllowParsingUserUIDFromCertAuth AllowUnsafeMalformedObjectDeletion AtomicFIFO \
    AuthorizePodWebsocketUpgradeCreatePermission CBORServingAndStorage CPUManagerPolicyAlphaOptions \
    CPUManagerPolicyBetaOptions CRDObservedGenerationTracking CRIListStreaming \
    CSIServiceAccountTokenSecrets CSIVolumeHealth ChangeContainerStatusOnKubeletRestart \
    ClearingNominatedNodeNameAfterBinding ClientsAllowCBOR ClientsPreferCBOR \
    CloudControllerManagerWatchBasedRoutesReconciliation CloudControllerManagerWebhook \
    ClusterTrustBundle ClusterTrustBundleProjection ComponentFlagz ComponentStatusz \
    ConcurrentWatchObjectDecode ConstrainedImpersonation ContainerCheckpoint ContainerRestartRules \
    ContainerStopSignals ContextualLogging ControllerManagerReleaseLeaderElectionLockOnExit \
    CoordinatedLeaderElection CrossNamespaceVolumeDataSource CustomCPUCFSQuotaPeriod DRAAdminAccess \
    DRAConsumableCapacity DRADeviceBindingConditions DRADeviceTaintRules DRADeviceTaints \
    DRAExtendedResource DRAListTypeAttributes DRANodeAllocatableResources DRAPartitionableDevices \
    DRAPrioritizedList DRAResourceClaimDeviceStatus DRAResourceClaimGranularStatusAuthorization \
    DRAResourcePoolStatus DRASchedulerFilterTimeout DRAWorkloadResourceClaims DeclarativeValidation \
    DeclarativeValidationBeta DeclarativeValidationTakeover DeploymentReplicaSetTerminatingReplicas \
    DetectCacheInconsistency DisableAllocatorDualWrite DisableCPUQuotaWithExclusiveCPUs \
    DisableNodeKubeProxyVersion EnvFiles EventedPLEG ExecProbeTimeout ExtendWebSocketsToKubelet \
    ExternalServiceAccountTokenSigner GangScheduling GenericWorkload GitRepoVolumeDriver \
    GracefulNodeShutdown GracefulNodeShutdownBasedOnPodPriority HPAConfigurableTolerance HPAScaleToZero \
    HostnameOverride ImageVolume ImageVolumeWithDigest InOrderInformers \
    InPlacePodLevelResourcesVerticalScaling InPlacePodVerticalScalingExclusiveCPUs \
    InPlacePodVerticalScalingExclusiveMemory InTreePluginPortworxUnregister InformerResourceVersion \
    KMSv1 KubeletCrashLoopBackOffMax KubeletEnsureSecretPulledImages KubeletFineGrainedAuthz \
    KubeletInUserNamespace KubeletPSI KubeletPodResourcesDynamicResources KubeletPodResourcesGet \
    KubeletSeparateDiskGC KubeletServiceAccountTokenForCredentialProviders ListFromCacheSnapshot \
    LocalStorageCapacityIsolationFSQuotaMonitoring LoggingAlphaOptions LoggingBetaOptions \
    ManifestBasedAdmissionControlConfig MatchLabelKeysInPodTopologySpread \
    MatchLabelKeysInPodTopologySpreadSelectorMerge MaxUnavailableStatefulSet MemoryQoS \
    MutableCSINodeAllocatableCount MutablePVNodeAffinity MutablePodResourcesForSuspendedJobs \
    MutableSchedulingDirectivesForSuspendedJobs MutatingAdmissionPolicy NativeHistograms \
    NodeDeclaredFeatures NodeLogQuery NominatedNodeNameForExpectation OpenAPIEnums OpportunisticBatching \
    PersistentVolumeClaimUnusedSinceTime PodAndContainerStatsFromCRI PodCertificateRequest \
    PodDeletionCost PodLevelResourceManagers PodLevelResources PodLogsQuerySplitStreams \
    PodObservedGenerationTracking PodReadyToStartContainersCondition PodTopologyLabelsAdmission PodsAPI \
    PortForwardWebsockets PreferSameTrafficDistribution PreventStaticPodAPIReferences ProcMountType \
    QOSReserved ReduceDefaultCrashLoopBackOffDecay RelaxedServiceNameValidation \
    ReloadKubeletServerCertificateFile RemoteRequestHeaderUID ResourceHealthStatus \
    RestartAllContainersOnContainerExits RotateKubeletServerCertificate RuntimeClassInImageCriApi \
    SELinuxChangePolicy SELinuxMount SELinuxMountReadWriteOncePod SchedulerAsyncAPICalls \
    SchedulerAsyncPreemption SchedulerPopFromBackoffQ ServiceAccountNodeAudienceRestriction \
    ShardedListAndWatch SizeBasedListCostEstimate StaleControllerConsistencyDaemonSet \
    StaleControllerConsistencyJob StaleControllerConsistencyReplicaSet \
    StaleControllerConsistencyStatefulSet StatefulSetSemanticRevisionComparison StorageCapacityScoring \
    StorageVersionAPI StorageVersionHash StorageVersionMigrator StrictIPCIDRValidation \
    StructuredAuthenticationConfigurationEgressSelector StructuredAuthenticationConfigurationJWKSMetrics \
    SupplementalGroupsPolicy SystemdWatchdog TaintTolerationComparisonOperators \
    TokenRequestServiceAccountUIDValidation TopologyAwareWorkloadScheduling \
    TopologyManagerPolicyAlphaOptions TopologyManagerPolicyBetaOptions \
    TranslateStreamCloseWebsocketRequests UnauthenticatedHTTP2DOSMitigation \
    UnknownVersionInteroperabilityProxy UnlockWhileProcessingFIFO UserNamespacesHostNetworkSupport \
    UserNamespacesSupport VolumeAttributesClass VolumeLimitScaling WatchCacheInitializationPostStartHook \
    WatchList WatchListClient WinDSR WinOverlay WindowsCPUAndMemoryAffinity WindowsGracefulNodeShutdown \
    WorkloadAwarePreemption WorkloadWithJob";
/// Features that are always on.
const LOCKED: &str = "APIServerTracing AnonymousAuthConfigurableEndpoints AnyVolumeDataSource AuthorizeNodeWithSelectors \
    AuthorizeWithSelectors CRDValidationRatcheting ConsistentListFromCache DynamicResourceAllocation \
    ImageMaximumGCAge InPlacePodVerticalScaling JobManagedBy JobPodReplacementPolicy \
    KubeletCgroupDriverFromCRI KubeletTracing MultiCIDRServiceAllocator NodeSwap \
    OrderedNamespaceDeletion PodLifecycleSleepAction PodLifecycleSleepActionAllowZero \
    RecoverVolumeExpansionFailure RelaxedDNSSearchValidation RelaxedEnvironmentVariableValidation \
    ResilientWatchCacheInitialization SchedulerQueueingHints SidecarContainers \
    StructuredAuthenticationConfiguration";

/// Each line has a stage, the default (`on`, `off`, or `locked` to on), and names. The list is that of release 1.35,
/// with some of the changes in 1.36.
const GATES: &str = include_str!("gates.txt");

/// The name, the stage and the default of each gate.
pub fn known() -> impl Iterator<Item = (&'static str, &'static str, &'static str)> {
    GATES.lines().flat_map(|line| {
        let mut words = line.split(' ');
        let (stage, usual) = (words.next().unwrap_or_default(), words.next().unwrap_or_default());
        words.map(move |name| (name, stage, usual))
    })
}

/// The labels and the value of each gate in the metric `kubernetes_feature_enabled`, with these gates set.
pub fn metric(set: &[(String, bool)]) -> Vec<String> {
    let given = |name: &str| set.iter().rfind(|(known, _)| known == name).map(|(_, is_on)| *is_on);
    let line = |(name, stage, usual): (&str, &str, &str)| {
        let of_stage = match stage {
            "ALPHA" => given("AllAlpha"),
            "BETA" => given("AllBeta"),
            _ => None,
        };
        let is_on = given(name).or(of_stage).unwrap_or(usual != "off");
        format!("{{name=\"{name}\",stage=\"{}\"}} {}", if stage == "GA" { "" } else { stage }, u8::from(is_on))
    };
    known().map(line).collect()
}

/// Checks the setting of a gate.
///
/// # Errors
/// The message of the real components.
pub fn check(name: &str, is_on: bool) -> Result<(), String> {
    let is_in = |list: &str| list.split(' ').any(|known| known == name);
    match (is_in(OPEN), is_in(LOCKED)) {
        (false, false) => Err(format!("unrecognized feature gate: {name}")),
        (_, true) if !is_on => Err(format!("cannot set feature gate {name} to false, feature is locked to true")),
        _ => Ok(()),
    }
}
