/** The API client, informers, work queue and leader election, for any Kubernetes. */

export {
  type ApiClient,
  ApiEventRecorder,
  type ApiObserver,
  ApiUnreachableError,
  type ApiWatcher,
  BusApiClient,
  type BusApiClientOptions,
  type ChangeHandler,
  type ClusterAccess,
  type CredentialPlugin,
  type CredentialSource,
  type Credentials,
  controllerOf,
  controllerReference,
  createInformers,
  type DeleteOptions,
  type Discovery,
  type DynamicClient,
  type EventRecorder,
  type EventRecorderOptions,
  type EventType,
  type FileReader,
  HttpApiClient,
  type HttpApiClientOptions,
  type Impersonation,
  type IndexFunction,
  type Informer,
  type InformerContext,
  type InformerOptions,
  type Informers,
  isControlledBy,
  isTerminating,
  type KindFacts,
  Kubeconfig,
  KubeconfigError,
  LeaderElection,
  type LeaderElectionOptions,
  type LeaseGuard,
  type Lister,
  type ListOptions,
  loadKubeconfig,
  ownerReference,
  type Patch,
  type PatchOptions,
  readKubeconfig,
  readKubeconfigFile,
  type ServedResource,
  type UserAccess,
  type WatchEvent,
  type WatchInformerContext,
  type WatchOptions,
  WorkQueue,
  type WorkQueueObserver,
  type WorkQueueOptions,
  type WriteOptions,
} from '@orrery/client';

// Exported for programs that import them already.

export {
  /** @deprecated Internal to Orrery. */
  AccessReviews,
  /** @deprecated Internal to Orrery. */
  type ApiStreamOptions,
  /** @deprecated Internal to Orrery. */
  type ApiTransport,
  /** @deprecated Internal to Orrery. */
  type ApiTransportRequest,
  /** @deprecated Internal to Orrery. */
  type ApiTransportResponse,
  /** @deprecated Internal to Orrery. */
  type ApiTransportStream,
  /** @deprecated Internal to Orrery. */
  accessOptions,
  /** @deprecated Internal to Orrery. */
  BusApiTransport,
  /** @deprecated Internal to Orrery. */
  type ChangeFeed,
  /** @deprecated Internal to Orrery. */
  type ChangeSelection,
  /** @deprecated Internal to Orrery. */
  type ClientCredentials,
  /** @deprecated Internal to Orrery. */
  type ClientUser,
  /** @deprecated Internal to Orrery. */
  type ClusterSource,
  /** @deprecated Internal to Orrery. */
  CoalescedSync,
  /** @deprecated Internal to Orrery. */
  certificateUser,
  /** @deprecated Internal to Orrery. */
  clusterSource,
  /** @deprecated Internal to Orrery. */
  collectionPath,
  /** @deprecated Internal to Orrery. */
  type FailureExplainer,
  /** @deprecated Internal to Orrery. */
  FeedExpiredError,
  /** @deprecated Use `createInformers`. */
  FeedInformer,
  /** @deprecated Internal to Orrery. */
  failureOf,
  /** @deprecated Internal to Orrery. */
  isForLease,
  /** @deprecated Internal to Orrery. */
  kindFactsOf,
  /** @deprecated Internal to Orrery. */
  ObjectCache,
  /** @deprecated Internal to Orrery. */
  type ObjectChange,
  /** @deprecated Internal to Orrery. */
  objectPath,
  /** @deprecated Internal to Orrery. */
  queryText,
  /** @deprecated Internal to Orrery. */
  RegistryEvent,
  /** @deprecated Internal to Orrery. */
  RegistryFeed,
  /** @deprecated Internal to Orrery. */
  type RegistryFeedContext,
  /** @deprecated Use `createInformers`. */
  RegistryInformer,
  /** @deprecated Use `HttpApiClient`. */
  RestApiClient,
  /** @deprecated Internal to Orrery. */
  type RestApiClientOptions,
  /** @deprecated Internal to Orrery. */
  readRegistryEvent,
  /** @deprecated Internal to Orrery. */
  referenceTo,
  /** @deprecated Internal to Orrery. */
  resourceName,
  /** @deprecated Internal to Orrery. */
  serverUrl,
  /** @deprecated Internal to Orrery. */
  type WantedAccess,
  /** @deprecated Internal to Orrery. */
  WatchFeed,
  /** @deprecated Internal to Orrery. */
  wholeAnswer,
} from '@orrery/client';
