import type { Bus, Subjects } from '@orrery/bus';
import { type Host, recoveryTimers } from '@orrery/runtime';
import type { DynamicClient } from './api-client.ts';
import type { ApiTransport } from './api-transport.ts';
import type { ApiWatcher } from './api-watcher.ts';
import { BusApiClient } from './bus-api-client.ts';
import { HttpsTransport } from './https-transport.driver.ts';
import { readKubeconfigFile } from './kubeconfig-file.driver.ts';
import type { ApiObserver } from './observed-transport.ts';
import { RestApiClient } from './rest-api-client.ts';

/** A cluster as components see it: its API, and how they learn of changes. Informers, controllers and the object graph are made from it. */
export type ClusterSource = {
  readonly host: Host;
  /** See `InformerContext`. */
  readonly sharesObjects?: boolean;
  close(): void;
} & (
  | { readonly api: DynamicClient & ApiWatcher; readonly bus: Bus; readonly subjects: Subjects }
  | { readonly api: DynamicClient & ApiWatcher }
);

/**
 * The cluster on whose bus a component lives, where it acts as `user`; or any Kubernetes, over HTTPS, where there is the path of a kubeconfig. `observer` counts the requests.
 */
export function clusterSource(
  {
    bus,
    subjects,
    host,
    fieldManager,
    httpsSeam,
  }: {
    readonly bus: Bus;
    readonly subjects: Subjects;
    readonly host: Host;
    readonly fieldManager?: string;
    /** Where injected faults enter the requests over HTTPS. */
    readonly httpsSeam?: (https: HttpsTransport) => ApiTransport;
  },
  user: string,
  kubeconfig?: string,
  observer?: ApiObserver,
): ClusterSource {
  const timers = recoveryTimers(host);
  const options = { timers, ...(fieldManager && { fieldManager }), ...(observer && { observer }) };
  if (kubeconfig === undefined) {
    return { api: new BusApiClient(bus, subjects, user, options), bus, subjects, host, close: () => undefined };
  }
  const https = new HttpsTransport(readKubeconfigFile(kubeconfig));
  const api = new RestApiClient(httpsSeam?.(https) ?? https, timers, options);
  return { api, host, close: () => https.close() };
}
