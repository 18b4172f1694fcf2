import { chosenVersion } from '@orrery/api/basics';
import { PROTOCOL_VERSION, type ReplayRequest } from '@orrery/bus';
import type { ClusterLauncher, ClusterLayout, Readiness } from '@orrery/cluster';
import type { Host } from '@orrery/runtime';
import type { ClusterHosts } from '../../channels/hosts/cluster-hosts.driver.ts';
import type { HostReport } from '../../channels/hosts/host-survey.ts';
import type { MappingRequest } from '../../commands/image/mapping-requests.ts';
import { writeNewFile } from '../../data-directory/backup-file.driver.ts';
import { lastOptions } from '../../data-directory/known-clusters.driver.ts';
import { readServerNote } from '../../data-directory/server-note.driver.ts';
import { ownBuild } from '../../host/own-build.ts';
import type { ImageReceiver } from '../../nodes/images/image-receiver.ts';
import type { NodeImageRequest } from '../../nodes/images/node-images.ts';
import type { Departure } from '../departure.driver.ts';
import { type Replacement, replaceInstance, withReplacement } from '../instance-builds.ts';
import type { LauncherControl } from '../launcher-control.ts';
import type { LocalBinaries } from '../local-binaries.ts';
import type { ServiceLogRequest } from '../logs/service-log-feed.ts';
import type { ScrapeChoices, ScrapeEndpoint } from '../scrapes/scrape-endpoint.driver.ts';
import type { ServedBuild, ServeSessions } from '../serve-sessions.ts';
import { serveCopy } from '../servers/remote-copy.ts';
import { type EventQuery, eventFeed } from './event-feed.ts';
import { deleteConsumer, eventSurvey, replayFeed } from './event-verbs.ts';
import { fullDisks } from './full-disks.ts';
import { beginCommand, outcomeOf } from './own-commands.driver.ts';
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
  /** A joined node has neither. */
  readonly control: Pick<LauncherControl, 'awaitInitialPods'> | undefined;
  readonly binaries: LocalBinaries | undefined;
  /** Of a server of a cluster with `--node-ip`: changes which servers there are. */
  readonly servers: { respond(json: string): unknown } | undefined;
  readonly layout: ClusterLayout;
  readonly hosts: ClusterHosts;
  readonly sessions: ServeSessions;
  readonly departure: Departure;
  images(): Promise<ImageReceiver>;
  isStarted(): boolean;
  stop(): void;
}

/** Gets the decoded segments of the path that follow its name. The result is sent as JSON, or is an `AdminStream`. */
type Verb = (cluster: RunningCluster, first: string, second: string, body?: AsyncIterable<Uint8Array>) => unknown;

function withJson<Request>(handle: (cluster: RunningCluster, request: Request) => unknown): Verb {
  return (cluster, json) => handle(cluster, JSON.parse(json));
}

/** The requests of the admin socket, `/VERB[/FIRST[/SECOND]]`. Commands of other releases send them too, so a path never changes. */
const verbs: Readonly<Record<string, Verb>> = {
  status: async ({ launcher }) => (await launcher.status()).map(withReplacement),
  obstacles: ({ readiness }) => readiness.obstacles(),
  ready: ({ ready }) => ready,
  'initial-pods': ({ control }) => control?.awaitInitialPods(),
  now: ({ host }) => host.clock.now(),
  paused: ({ time }) => time?.isPaused ?? false,
  'protocol-version': () => PROTOCOL_VERSION,
  build: () => ownBuild,
  shutdown: ({ host, stop }) => void host.timers.after(0, stop),
  backup: ({ launcher }, file) => writeNewFile(file, launcher.backup()),

  // These import nothing on demand: the package may have been replaced on disk.
  host: hostReport,
  upgrade: withJson<string[]>(({ layout }, flags) => beginCommand(layout.root, 'upgrade', flags)),
  'upgrade-outcome': ({ layout }) => outcomeOf(layout.root, 'upgrade'),
  replace: withJson<Replacement>(({ launcher, host }, wanted) => replaceInstance(launcher, host.timers, wanted)),
  leave: ({ layout, departure }, mode) => (mode === 'wait' ? departure.request() : beginCommand(layout.root, 'down')),

  serve: ({ sessions }, service) => sessions.open(service),
  'serve-build': withJson<ServedBuild>(({ sessions }, build) => sessions.run(build)),
  'serve-end': ({ sessions }, service) => sessions.end(service),

  stop: ({ launcher }, unit) => launcher.unitOrMachine(unit).stop(),
  start: ({ launcher }, unit) => launcher.unitOrMachine(unit).start(),
  kill: ({ launcher }, unit) => launcher.unitOrMachine(unit).kill(),
  'step-down': ({ launcher }, unit) => launcher.order(unit, { $case: 'leaveLeadership', value: {} }),
  'log-level': ({ launcher }, unit, level) => launcher.order(unit, { $case: 'setLogLevel', value: { level } }),

  chaos: async ({ launcher }, subject, base64) => (await import('./relay-chaos.ts')).relay(launcher, subject, base64),
  history: async ({ launcher }, base64) => (await import('./relay-query.ts')).relayQuery(launcher, base64),
  dashboard: async ({ launcher, kubeconfig }, user) =>
    (await import('./relay-sign-in.driver.ts')).relaySignIn(
      launcher,
      kubeconfig,
      user,
      launcher.allPlans.find(({ service }) => service === 'dashboard')?.unit,
    ),

  events: withJson<EventQuery>(({ launcher, host }, query) => eventFeed(launcher, host.clock, query)),
  streams: withJson<EventQuery>(async ({ launcher, host }, query) =>
    (await import('./stream-feed.ts')).streamFeed(launcher, host, query),
  ),
  'event-survey': ({ launcher, host, layout }, detail) =>
    eventSurvey(launcher, host, detail === 'identified', readServerNote(layout.root)?.list.servers),
  replay: withJson<ReplayRequest>(({ launcher }, request) => replayFeed(launcher, request)),
  'delete-consumer': ({ launcher, host }, service, stream) => deleteConsumer(launcher, host, service, stream),
  'acknowledge-loss': async ({ launcher }, stream) =>
    (await launcher.storedEvents?.known.acknowledgeLoss(stream)) ?? [],
  'event-copy': ({ launcher }, stream, sequence) => serveCopy(launcher, stream, sequence),
  logs: withJson<RelayedSearch>(async ({ launcher, host, hosts }, search) =>
    (await import('./relay-search.ts')).relaySearch(launcher, host, hosts, search),
  ),
  'log-batches': async ({ launcher }, node, base64) =>
    (await import('./relay-search.ts')).relayBatches(launcher, node, base64),
  'service-logs': withJson<ServiceLogRequest>(async ({ layout }, request) =>
    (await import('../logs/service-log-feed.ts')).serviceLogFeed(layout.logs, request),
  ),
  monitoring: withJson<ScrapeChoices>(({ scrapes }, choices) => scrapes.open(choices)),
  images: withJson<NodeImageRequest>(async ({ launcher }, request) =>
    (await import('./image-verb.ts')).imageVerb(launcher, request),
  ),
  'image-changes': async ({ images }) => (await images()).state(),
  'image-change': async ({ images }, json, _, archive) => (await images()).receive(JSON.parse(json), archive),
  servers: ({ servers }, json) => {
    if (servers === undefined) throw new Error('run this command on a server of a cluster with --node-ip');
    return servers.respond(json);
  },
  mappings: withJson<MappingRequest>(({ binaries }, request) => {
    if (binaries === undefined) throw new Error('a joined node runs no local binaries');
    return binaries.respond(request);
  }),
};

export function respond(cluster: RunningCluster, path: string, body?: AsyncIterable<Uint8Array>): unknown {
  const [, name = '', first = '', second = ''] = path.split('/').map(decodeURIComponent);
  const verb = Object.hasOwn(verbs, name) ? verbs[name] : undefined;
  if (verb === undefined) throw new Error(`there is no ${path} here`);
  return verb(cluster, first, second, body);
}

async function hostReport({ launcher, layout, hosts, isStarted }: RunningCluster): Promise<HostReport> {
  const options = lastOptions(layout);
  return {
    isStarted: isStarted(),
    units: [...(await launcher.status()).map(withReplacement), ...fullDisks(layout.root)],
    build: ownBuild,
    processes: options?.processes === true,
    kubernetesVersion: hosts.own().isServer ? chosenVersion(options ?? {}) : undefined,
  };
}
