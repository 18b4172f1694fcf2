/**
 * The fields of upstream's internal Go types that errors print, in their order, by group and type. Types whose fields are the API's, capitalized
 * and in alphabetical order, need no entry. `Name:jsonName`: the API's name differs in more than case. A lowercase name has a JSON tag, and is
 * omitted when unset. `...name` is embedded. Fields that a release lacks are skipped.
 */
export const internalLayouts: Readonly<Record<string, string>> = {
  'batch.PodFailurePolicyOnPodConditionsPattern': 'Type Status',
  'batch.PodFailurePolicyRule': 'Action OnExitCodes OnPodConditions',
  'batch.SuccessPolicyRule': 'SucceededIndexes SucceededCount',
  'batch.UncountedTerminatedPods': 'Succeeded Failed',
  'core.AWSElasticBlockStoreVolumeSource': 'VolumeID FSType Partition ReadOnly',
  'core.AppArmorProfile': 'Type LocalhostProfile',
  'core.AzureDiskVolumeSource': 'DiskName DataDiskURI:diskURI CachingMode FSType ReadOnly Kind',
  'core.AzureFilePersistentVolumeSource': 'SecretName ShareName ReadOnly SecretNamespace',
  'core.AzureFileVolumeSource': 'SecretName ShareName ReadOnly',
  'core.CSIPersistentVolumeSource':
    'Driver VolumeHandle ReadOnly FSType VolumeAttributes ControllerPublishSecretRef NodeStageSecretRef NodePublishSecretRef ControllerExpandSecretRef NodeExpandSecretRef',
  'core.CSIVolumeSource': 'Driver ReadOnly FSType VolumeAttributes NodePublishSecretRef',
  'core.CephFSPersistentVolumeSource': 'Monitors Path User SecretFile SecretRef ReadOnly',
  'core.CephFSVolumeSource': 'Monitors Path User SecretFile SecretRef ReadOnly',
  'core.CinderPersistentVolumeSource': 'VolumeID FSType ReadOnly SecretRef',
  'core.CinderVolumeSource': 'VolumeID FSType ReadOnly SecretRef',
  'core.ClusterTrustBundleProjection': 'Name SignerName LabelSelector Optional Path',
  'core.ConfigMapKeySelector': 'Name Key Optional',
  'core.ConfigMapProjection': 'Name Items Optional',
  'core.ConfigMapVolumeSource': 'Name Items DefaultMode Optional',
  'core.Container':
    'Name Image Command Args WorkingDir Ports EnvFrom Env Resources ResizePolicy RestartPolicy RestartPolicyRules VolumeMounts VolumeDevices LivenessProbe ReadinessProbe StartupProbe Lifecycle TerminationMessagePath TerminationMessagePolicy ImagePullPolicy SecurityContext Stdin StdinOnce TTY',
  'core.ContainerPort': 'Name HostPort ContainerPort Protocol HostIP',
  'core.DownwardAPIVolumeFile': 'Path FieldRef ResourceFieldRef Mode',
  'core.DownwardAPIVolumeSource': 'Items DefaultMode',
  'core.EmptyDirVolumeSource': 'Medium SizeLimit',
  'core.EnvFromSource': 'Prefix ConfigMapRef SecretRef',
  'core.EnvVarSource': 'FieldRef ResourceFieldRef ConfigMapKeyRef SecretKeyRef FileKeyRef',
  'core.EphemeralContainer':
    'Name Image Command Args WorkingDir Ports EnvFrom Env Resources ResizePolicy RestartPolicy RestartPolicyRules VolumeMounts VolumeDevices LivenessProbe ReadinessProbe StartupProbe Lifecycle TerminationMessagePath TerminationMessagePolicy ImagePullPolicy SecurityContext Stdin StdinOnce TTY TargetContainerName',
  'core.FCVolumeSource': 'TargetWWNs Lun FSType ReadOnly WWIDs',
  'core.FileKeySelector': 'VolumeName Path Key Optional',
  'core.FlexPersistentVolumeSource': 'Driver FSType SecretRef ReadOnly Options',
  'core.FlexVolumeSource': 'Driver FSType SecretRef ReadOnly Options',
  'core.GCEPersistentDiskVolumeSource': 'PDName FSType Partition ReadOnly',
  'core.GRPCAction': 'Port Service',
  'core.GitRepoVolumeSource': 'Repository Revision Directory',
  'core.GlusterfsPersistentVolumeSource': 'EndpointsName:endpoints Path ReadOnly EndpointsNamespace',
  'core.GlusterfsVolumeSource': 'EndpointsName:endpoints Path ReadOnly',
  'core.HTTPGetAction': 'Path Port Host Scheme HTTPHeaders',
  'core.HostAlias': 'IP Hostnames',
  'core.HostIP': 'IP',
  'core.ISCSIPersistentVolumeSource':
    'TargetPortal IQN Lun ISCSIInterface FSType ReadOnly Portals DiscoveryCHAPAuth:chapAuthDiscovery SessionCHAPAuth:chapAuthSession SecretRef InitiatorName',
  'core.ISCSIVolumeSource':
    'TargetPortal IQN Lun ISCSIInterface FSType ReadOnly Portals DiscoveryCHAPAuth:chapAuthDiscovery SessionCHAPAuth:chapAuthSession SecretRef InitiatorName',
  'core.ImageVolumeSource': 'Reference PullPolicy',
  'core.KeyToPath': 'Key Path Mode',
  'core.LifecycleHandler': 'Exec HTTPGet TCPSocket Sleep',
  'core.LocalVolumeSource': 'Path FSType',
  'core.NFSVolumeSource': 'Server Path ReadOnly',
  'core.NodeAffinity': 'RequiredDuringSchedulingIgnoredDuringExecution PreferredDuringSchedulingIgnoredDuringExecution',
  'core.ObjectFieldSelector': 'APIVersion FieldPath',
  'core.ObjectReference': 'Kind Namespace Name UID APIVersion ResourceVersion FieldPath',
  'core.PersistentVolumeClaimSpec':
    'AccessModes Selector Resources VolumeName StorageClassName VolumeMode DataSource DataSourceRef VolumeAttributesClassName',
  'core.PersistentVolumeClaimTemplate': '...metadata Spec',
  'core.PersistentVolumeSpec':
    'Capacity GCEPersistentDisk AWSElasticBlockStore HostPath Glusterfs NFS RBD Quobyte ISCSI FlexVolume Cinder CephFS FC Flocker AzureFile VsphereVolume AzureDisk PhotonPersistentDisk PortworxVolume ScaleIO Local StorageOS CSI AccessModes ClaimRef PersistentVolumeReclaimPolicy StorageClassName MountOptions VolumeMode NodeAffinity VolumeAttributesClassName',
  'core.PhotonPersistentDiskVolumeSource': 'PdID FSType',
  'core.PodAffinity': 'RequiredDuringSchedulingIgnoredDuringExecution PreferredDuringSchedulingIgnoredDuringExecution',
  'core.PodAffinityTerm': 'LabelSelector Namespaces TopologyKey NamespaceSelector MatchLabelKeys MismatchLabelKeys',
  'core.PodAntiAffinity':
    'RequiredDuringSchedulingIgnoredDuringExecution PreferredDuringSchedulingIgnoredDuringExecution',
  'core.PodCertificateProjection':
    'SignerName KeyType MaxExpirationSeconds CredentialBundlePath KeyPath CertificateChainPath UserAnnotations',
  'core.PodDNSConfig': 'Nameservers Searches Options',
  'core.PodIP': 'IP',
  'core.PodSecurityContext':
    'SELinuxOptions WindowsOptions RunAsUser RunAsGroup RunAsNonRoot SupplementalGroups SupplementalGroupsPolicy FSGroup FSGroupChangePolicy Sysctls SeccompProfile AppArmorProfile SELinuxChangePolicy',
  'core.PodSpec':
    'Volumes InitContainers Containers EphemeralContainers RestartPolicy TerminationGracePeriodSeconds ActiveDeadlineSeconds DNSPolicy NodeSelector ServiceAccountName AutomountServiceAccountToken NodeName SecurityContext ImagePullSecrets Hostname Subdomain SetHostnameAsFQDN Affinity SchedulerName Tolerations HostAliases PriorityClassName Priority PreemptionPolicy DNSConfig ReadinessGates RuntimeClassName Overhead EnableServiceLinks TopologySpreadConstraints OS SchedulingGates ResourceClaims Resources HostnameOverride SchedulingGroup',
  'core.PodTemplateSpec': '...metadata Spec',
  'core.PortworxVolumeSource': 'VolumeID FSType ReadOnly',
  'core.PreferredSchedulingTerm': 'Weight Preference',
  'core.Probe':
    'Exec HTTPGet TCPSocket GRPC InitialDelaySeconds TimeoutSeconds PeriodSeconds SuccessThreshold FailureThreshold TerminationGracePeriodSeconds',
  'core.ProjectedVolumeSource': 'Sources DefaultMode',
  'core.QuobyteVolumeSource': 'Registry Volume ReadOnly User Group Tenant',
  'core.RBDPersistentVolumeSource':
    'CephMonitors:monitors RBDImage:image FSType RBDPool:pool RadosUser:user Keyring SecretRef ReadOnly',
  'core.RBDVolumeSource':
    'CephMonitors:monitors RBDImage:image FSType RBDPool:pool RadosUser:user Keyring SecretRef ReadOnly',
  'core.ResourceFieldSelector': 'ContainerName Resource Divisor',
  'core.ResourceRequirements': 'Limits Requests Claims',
  'core.SELinuxOptions': 'User Role Type Level',
  'core.ScaleIOPersistentVolumeSource':
    'Gateway System SecretRef SSLEnabled ProtectionDomain StoragePool StorageMode VolumeName FSType ReadOnly',
  'core.ScaleIOVolumeSource':
    'Gateway System SecretRef SSLEnabled ProtectionDomain StoragePool StorageMode VolumeName FSType ReadOnly',
  'core.SeccompProfile': 'Type LocalhostProfile',
  'core.SecretKeySelector': 'Name Key Optional',
  'core.SecretProjection': 'Name Items Optional',
  'core.SecretVolumeSource': 'SecretName Items DefaultMode Optional',
  'core.SecurityContext':
    'Capabilities Privileged SELinuxOptions WindowsOptions RunAsUser RunAsGroup RunAsNonRoot ReadOnlyRootFilesystem AllowPrivilegeEscalation ProcMount SeccompProfile AppArmorProfile',
  'core.ServiceAccountTokenProjection': 'Audience ExpirationSeconds Path',
  'core.StorageOSPersistentVolumeSource': 'VolumeName VolumeNamespace FSType ReadOnly SecretRef',
  'core.StorageOSVolumeSource': 'VolumeName VolumeNamespace FSType ReadOnly SecretRef',
  'core.TCPSocketAction': 'Port Host',
  'core.Toleration': 'Key Operator Value Effect TolerationSeconds',
  'core.TopologySpreadConstraint':
    'MaxSkew TopologyKey WhenUnsatisfiable LabelSelector MinDomains NodeAffinityPolicy NodeTaintsPolicy MatchLabelKeys',
  'core.TypedLocalObjectReference': 'APIGroup Kind Name',
  'core.TypedObjectReference': 'APIGroup Kind Name Namespace',
  'core.Volume':
    'Name HostPath EmptyDir GCEPersistentDisk AWSElasticBlockStore GitRepo Secret NFS ISCSI Glusterfs PersistentVolumeClaim RBD Quobyte FlexVolume Cinder CephFS Flocker DownwardAPI FC AzureFile ConfigMap VsphereVolume AzureDisk PhotonPersistentDisk Projected PortworxVolume ScaleIO StorageOS CSI Ephemeral Image',
  'core.VolumeDevice': 'Name DevicePath',
  'core.VolumeMount': 'Name ReadOnly RecursiveReadOnly MountPath SubPath MountPropagation SubPathExpr',
  'core.VolumeProjection': 'Secret DownwardAPI ConfigMap ServiceAccountToken ClusterTrustBundle PodCertificate',
  'core.VsphereVirtualDiskVolumeSource': 'VolumePath FSType StoragePolicyName StoragePolicyID',
  'core.WeightedPodAffinityTerm': 'Weight PodAffinityTerm',
  'core.WindowsSecurityContextOptions': 'GMSACredentialSpecName GMSACredentialSpec RunAsUserName HostProcess',
  'policy.PodDisruptionBudgetSpec': 'MinAvailable Selector MaxUnavailable UnhealthyPodEvictionPolicy',
  'core.ScopedResourceSelectorRequirement': 'ScopeName Operator Values',
  'networking.ParentReference': 'Group Resource Namespace Name',
  'resource.AllocationResult': 'Devices NodeSelector AllocationTimestamp',
  'resource.DeviceAllocationConfiguration': 'Source Requests Opaque',
  'resource.DeviceAllocationResult': 'Results Config',
  'resource.DeviceAttribute':
    'IntValue:int BoolValue:bool StringValue:string VersionValue:version IntValues:ints BoolValues:bools StringValues:strings VersionValues:versions',
  'resource.DeviceClaim': 'Requests Constraints Config',
  'resource.DeviceClaimConfiguration': 'Requests Opaque',
  'resource.DeviceConstraint': 'Requests MatchAttribute DistinctAttribute',
  'resource.DeviceRequest': 'Name Exactly FirstAvailable',
  'resource.DeviceRequestAllocationResult':
    'Request Driver Pool Device AdminAccess Tolerations BindingConditions BindingFailureConditions ShareID ConsumedCapacity',
  'resource.DeviceSelector': 'CEL',
  'resource.DeviceSubRequest': 'Name DeviceClassName Selectors AllocationMode Count Tolerations Capacity',
  'resource.DeviceToleration': 'Key Operator Value Effect TolerationSeconds',
  'resource.ExactDeviceRequest': 'DeviceClassName Selectors AllocationMode Count AdminAccess Tolerations Capacity',
  'resource.ResourceClaimTemplateSpec': '...metadata Spec',
  'storage.CSINodeDriver': 'Name NodeID TopologyKeys Allocatable',
  'storage.VolumeAttachmentSource': 'PersistentVolumeName InlineVolumeSpec',
  'storage.VolumeAttachmentSpec': 'Attacher Source NodeName',
  'meta.LabelSelector': 'matchLabels matchExpressions',
  'meta.LabelSelectorRequirement': 'key operator values',
  'meta.ObjectMeta':
    'name generateName namespace selfLink uid resourceVersion generation creationTimestamp deletionTimestamp deletionGracePeriodSeconds labels annotations ownerReferences finalizers managedFields',
  'meta.ManagedFieldsEntry': 'manager operation apiVersion time fieldsType fieldsV1 subresource',
  'meta.OwnerReference': 'apiVersion kind name uid controller blockOwnerDeletion',
};
