import { PROTOCOL_VERSION, type ReplayRequest } from '@orrery/bus';
import type { ClusterLauncher, Readiness } from '@orrery/cluster';
import type { Host } from '@orrery/runtime';
import type { NodeImageRequest } from '../../image/node-images.ts';
import type { MappingRequest } from '../../local-binaries/mapping-requests.ts';
import { writeNewFile } from '../../storage/backup-file.driver.ts';
import { ownBuild } from '../../version/own-build.ts';
import type { LauncherControl } from '../launcher-control.ts';
import type { LocalBinaries } from '../local-binaries.ts';
import type { ScrapeChoices, ScrapeEndpoint } from '../scrapes/scrape-endpoint.driver.ts';
import { type EventQuery, eventFeed } from './event-feed.ts';
import { deleteConsumer, eventSurvey, replayFeed } from './event-verbs.ts';
import type { RelayedSearch } from './relay-search.ts';

/** What the verbs act on. */
export interface RunningCluster {
  readonly launcher: ClusterLauncher;
  /** With the cluster's clock. */
  readonly host: Host;
  readonly readiness: Readiness;
  readonly ready: Promise<void>;
  readonly kubeconfig: string;
  readonly scrapes: ScrapeEndpoint;
  readonly time: LauncherControl['time'] | undefined;
  /** A joined node has none. */
  readonly binaries: LocalBinaries | undefined;
  /** Of a server of a cluster with `--node-ip`: changes which servers there are. */
  readonly servers: { respond(json: string): unknown } | undefined;
  stop(): void;
}

/** Gets the decoded segments of the path that follow its name. The result is sent as JSON, or is an `AdminStream`. */
type Verb = (cluster: RunningCluster, first: string, second: string) => unknown;

function withJson<Request>(handle: (cluster: RunningCluster, request: Request) => unknown): Verb {
  return (cluster, json) => handle(cluster, JSON.parse(json));
}

/** The requests of the admin socket, `/VERB[/FIRST[/SECOND]]`. Commands of other releases send them too, so a path never changes. */
const verbs: Readonly<Record<string, Verb>> = {
  status: ({ launcher }) => launcher.status(),
  obstacles: ({ readiness }) => readiness.obstacles(),
  ready: ({ ready }) => ready,
  now: ({ host }) => host.clock.now(),
  paused: ({ time }) => time?.isPaused ?? false,
  'protocol-version': () => PROTOCOL_VERSION,
  build: () => ownBuild,
  shutdown: ({ host, stop }) => void host.timers.after(0, stop),
  backup: ({ launcher }, file) => writeNewFile(file, launcher.backup()),

  stop: ({ launcher }, unit) => launcher.unitOrMachine(unit).stop(),
  start: ({ launcher }, unit) => launcher.unitOrMachine(unit).start(),
  kill: ({ launcher }, unit) => launcher.unitOrMachine(unit).kill(),
  'step-down': ({ launcher }, unit) => launcher.order(unit, { $case: 'leaveLeadership', value: {} }),
  'log-level': ({ launcher }, unit, level) => launcher.order(unit, { $case: 'setLogLevel', value: { level } }),

  chaos: async ({ launcher }, subject, base64) => (await import('./relay-chaos.ts')).relay(launcher, subject, base64),
  history: async ({ launcher }, base64) => (await import('./relay-query.ts')).relayQuery(launcher, base64),
  dashboard: async ({ launcher, kubeconfig }, user) =>
    (await import('./relay-sign-in.driver.ts')).relaySignIn(launcher, kubeconfig, user),

  events: withJson<EventQuery>(({ launcher, host }, query) => eventFeed(launcher, host.clock, query)),
  streams: withJson<EventQuery>(async ({ launcher, host }, query) =>
    (await import('./stream-feed.ts')).streamFeed(launcher, host, query),
  ),
  'event-survey': ({ launcher, host }, detail) => eventSurvey(launcher, host, detail === 'identified'),
  replay: withJson<ReplayRequest>(({ launcher }, request) => replayFeed(launcher, request)),
  'delete-consumer': ({ launcher, host }, service, stream) => deleteConsumer(launcher, host, service, stream),
  logs: withJson<RelayedSearch>(async ({ launcher, host }, search) =>
    (await import('./relay-search.ts')).relaySearch(launcher, host, search),
  ),
  monitoring: withJson<ScrapeChoices>(({ scrapes }, choices) => scrapes.open(choices)),
  images: withJson<NodeImageRequest>(async ({ launcher }, request) =>
    (await import('./image-verb.ts')).imageVerb(launcher, request),
  ),
  servers: ({ servers }, json) => {
    if (servers === undefined) throw new Error('run this command on a server of a cluster with --node-ip');
    return servers.respond(json);
  },
  mappings: withJson<MappingRequest>(({ binaries }, request) => {
    if (binaries === undefined) throw new Error('a joined node runs no local binaries');
    return binaries.respond(request);
  }),
};

export function respond(cluster: RunningCluster, path: string): unknown {
  const [, name = '', first = '', second = ''] = path.split('/').map(decodeURIComponent);
  const verb = Object.hasOwn(verbs, name) ? verbs[name] : undefined;
  if (verb === undefined) throw new Error(`there is no ${path} here`);
  return verb(cluster, first, second);
}
