import type { Disk } from '@orrery/runtime';
import type { ElasticsearchTarget, HttpTarget } from './destinations/http-target.ts';

export const logCollectorUser = 'system:log-collector';

/** What a user chooses about the logs of all nodes. */
export interface LogShipping {
  /** Elasticsearch or OpenSearch: `{ "url": "https://HOST:9200" }`. Default: none. */
  readonly elasticsearch?: ElasticsearchTarget;
  /** An OTLP/HTTP receiver: `{ "url": "http://HOST:4318" }`. Default: none. */
  readonly otlp?: HttpTarget;
  /** Loki: `{ "url": "http://HOST:3100" }`. Default: none. */
  readonly loki?: HttpTarget;
  /** Disk space for records that a destination has not acknowledged; beyond it, the oldest are dropped. Default: 256 MiB. */
  readonly bufferBytesMax?: number;
  /** Disk space for the newest lines, which `orrery logs` and the dashboard search; 0 keeps none. Default: 64 MiB. */
  readonly recentBytesMax?: number;
  /** Joins the lines of a stack trace into one record. Default: true. */
  readonly multiline?: boolean;
}

export interface LogCollectorSettings extends LogShipping {
  /** The node whose pods are watched. */
  readonly nodeName: string;
  /** The kubelet's `podLogsDir`. */
  readonly podLogsFolder: string;
  /** The node's pods are simulated: where all services share a process, their logs are in memory. Default: false. */
  readonly simulated?: boolean;
  /** A directory with `*.log` files of Orrery's services. Default: they are not collected. */
  readonly serviceLogsFolder?: string;
  /** Path of a kubeconfig: pods are watched in that cluster, over HTTPS. Default: the cluster that the service is part of. */
  readonly kubeconfig?: string;
}

export interface LogCollectorConfig extends LogCollectorSettings {
  /** Replaces `podLogsFolder` on a simulated node whose logs are in memory. */
  readonly podLogs?: Disk;
}
