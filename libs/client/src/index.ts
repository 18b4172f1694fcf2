export * from './access-reviews/access-reviews.ts';
export { certificateUser } from './access-reviews/certificate-user.driver.ts';
export { accessOptions } from './api/access-options.ts';
export { failureOf } from './api/api-answer.ts';
export * from './api/api-client.ts';
export * from './api/api-transport.ts';
export * from './api/api-watcher.ts';
export * from './api/bus-api-client.ts';
export {
  type ClusterAccess,
  type CredentialPlugin,
  type CredentialSource,
  type Credentials,
  type Impersonation,
  KubeconfigError,
  serverUrl,
  type UserAccess,
} from './api/cluster-access.ts';
export { type ClusterSource, clusterSource } from './api/cluster-source.ts';
export { createByApply } from './api/create-by-apply.ts';
export type { Discovery, ServedResource } from './api/discovery.ts';
export * from './api/http-api-client.ts';
export { HttpsTransport } from './api/https-transport.driver.ts';
export * from './api/kind-facts.ts';
export * from './api/kubeconfig.ts';
export type { FileReader } from './api/kubeconfig-entry.ts';
export { loadKubeconfig, readKubeconfigFile } from './api/kubeconfig-file.driver.ts';
export type { ApiObserver } from './api/observed-transport.ts';
export { listAll, listPages } from './api/pager.ts';
export { portableType } from './api/portable-types.ts';
export * from './api/resource-path.ts';
export * from './api/rest-api-client.ts';
export { openResponse, retryAfterOf } from './api/retries.ts';
export type { SharedChunk, SharedRequest } from './api/shared-chunk.ts';
export * from './cause/current-trigger.ts';
export * from './cause/write-cause.ts';
export * from './change-feed/change-feed.ts';
export * from './change-feed/registry-event.ts';
export * from './change-feed/registry-feed.ts';
export * from './change-feed/watch-feed.ts';
export * from './coalesced-sync/coalesced-sync.ts';
export * from './election/leader-election.ts';
export type { LeaseGuard, Tenure } from './election/lease-guard.ts';
export { deposedCause, fenceAnnotation, fenceText, parseTerm, termHeader, termOf } from './election/term.ts';
export * from './events/api-event-recorder.ts';
export * from './events/event-recorder.ts';
export * from './informer/feed-informer.ts';
export * from './informer/informer.ts';
export * from './informer/object-cache.ts';
export * from './informer/registry-informers.ts';
export {
  hasSelector,
  type Selection,
  selectionMatcher,
  selectionOf,
  wholeTypeOf,
  withSelection,
} from './informer/selected-type.ts';
export * from './owner/owner-reference.ts';
export * from './work-queue/work-queue.ts';
export type { WorkQueueObserver } from './work-queue/work-queue-observer.ts';
