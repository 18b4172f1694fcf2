import type { ClusterCertificates, ClusterSpec, SpecField } from '@orrery/cluster';
import type { Milliseconds } from '@orrery/runtime';
import { type AdminTarget, askAdmin } from '../../channels/admin/admin-socket.driver.ts';
import { remoteLauncher } from '../../channels/hosts/other-host.driver.ts';
import { clusterIdOf, type Server, type ServerList, type ServerNote } from '../../data-directory/server-list.ts';
import { isSameCluster } from './cluster-identity.ts';
import type { Applicant } from './membership-rules.ts';

const peerTimeout: Milliseconds = 10_000;

/** `/servers/REQUEST`, of a launcher. */
export type ServerRequest =
  | { readonly kind: 'report' }
  /** Responds once the server has adapted to this list. */
  | { readonly kind: 'adopt'; readonly list: ServerList }
  /** Responds with an `AdminStream` of `RemovalLine`s. */
  | { readonly kind: 'remove'; readonly node: string };

/** The steps, and at the end what the host has left. Release 0.5.0 sends `null` between them. */
export type RemovalLine = string | null | HostCleanup;

export interface ServerReport {
  readonly number: number;
  readonly list: ServerList;
  readonly isStorageHealthy: boolean;
}

/** `/admit/REQUEST`, which needs no client certificate. */
export interface AdmissionRequest extends Applicant {
  readonly token: string;
  /** The cluster stays as it is, and the response has no `grant`. */
  readonly isDryRun: boolean;
}

export interface Admission {
  /** With the contents of its files. */
  readonly spec: ClusterSpec;
  /** Where the admitting server has the files that it reloads. */
  readonly paths?: Partial<Record<SpecField, string>> | undefined;
  readonly warnings: readonly string[];
  /** Why the request has to be repeated later. */
  readonly obstacle?: string | undefined;
  readonly grant?: { readonly keys: object; readonly note: ServerNote };
}

/** With `list`, a server of another cluster refuses the requests. */
export function launcherOf(
  server: Pick<Server, 'node' | 'address'>,
  { authority, admin }: ClusterCertificates,
  list: ServerList | undefined,
  isServer = true,
): AdminTarget {
  return remoteLauncher({ ...server, isServer, clusterId: clusterIdOf(list) }, authority.certificate, admin);
}

/** The responses of those that respond. With `list`, only of its cluster. */
export async function askServers(
  servers: readonly Server[],
  certificates: ClusterCertificates,
  list: ServerList | undefined,
  request: ServerRequest = { kind: 'report' },
): Promise<ServerReport[]> {
  const results = await Promise.allSettled(
    servers.map((server) => askAdmin(launcherOf(server, certificates, list), ['servers', request], peerTimeout)),
  );
  const reports = results.flatMap((result) => (result.status === 'fulfilled' ? (result.value as ServerReport) : []));
  // A list without an ID names no cluster to the servers.
  return reports.filter((report) => !list || isSameCluster(report.list, list));
}

/** Of whatever runs at the other servers' addresses. Needs no quorum, so that a server which has been away finds the others, or learns of its removal. */
export async function otherLists(
  { number, list }: ServerNote,
  certificates: ClusterCertificates,
): Promise<ServerList[]> {
  const others = list.servers.filter((server) => server.number !== number);
  return (await askServers(others, certificates, undefined)).map((report) => report.list);
}

/** What is known of a removed host's containers and volumes. */
export type HostCleanup =
  /** `data` is its data directory. */
  | { readonly state: 'complete'; readonly data: string }
  | { readonly state: 'incomplete'; readonly data: string; readonly leftovers: string }
  /** It does not respond. */
  | { readonly state: 'unknown' };
