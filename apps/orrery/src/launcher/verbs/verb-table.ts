import { chosenVersion } from '@orrery/api/basics';
import { PROTOCOL_VERSION, type ProbeMessage, type ReplayRequest, sendProbeMessage } from '@orrery/bus';
import { examineUnits } from '@orrery/cluster';
import { hostOverload, replaceFile } from '@orrery/runtime';
import { UnknownVerbError, unknownVerbMessage } from '../../channels/admin/verb-requests.ts';
import type { HostReport } from '../../channels/hosts/host-survey.ts';
import { writeNewFile } from '../../data-directory/backup-file.driver.ts';
import { fullDisks } from '../../data-directory/free-space.driver.ts';
import { lastOptions, readRecord } from '../../data-directory/record-file.driver.ts';
import { ownBuild } from '../../host/own-build.ts';
import type { ImageChange } from '../../nodes/images/image-ledger.driver.ts';
import type { NodeImageRequest } from '../../nodes/images/node-images.ts';
import type { DepartureReport } from '../departure.driver.ts';
import { type Replacement, replaceInstance, withReplacement } from '../instance-builds.ts';
import type { MappingRequest } from '../local-binaries.ts';
import type { ServiceLogRequest } from '../logs/service-log-feed.ts';
import type { RunningCluster } from '../running-cluster.driver.ts';
import type { ScrapeChoices } from '../scrapes/scrape-endpoint.driver.ts';
import type { ServedBuild } from '../serve-sessions.ts';
import { serveCopy } from '../servers/server-placement.ts';
import type { AdmissionRequest, ServerRequest } from '../servers/server-requests.ts';
import type { SharedSpec } from '../servers/shared-spec.ts';
import { type EventQuery, eventFeed } from './event-feed.ts';
import { deleteConsumer, eventSurvey, replayFeed } from './event-verbs.ts';
import { beginCommand, offeredSpecFile, outcomeOf } from './own-commands.driver.ts';
import type { RelayedSearch } from './relay-search.ts';
import type { SignIn } from './relay-sign-in.driver.ts';

type Target = RunningCluster & { readonly body?: AsyncIterable<Uint8Array> | undefined };

/** A verb with one argument, which travels as JSON. Those of other verbs are strings, and empty where they are missing. */
function jsonVerb<Result, Args extends [unknown?]>(handle: (cluster: Target, ...args: Args) => Result): typeof handle {
  return (cluster, ...[json]) => handle(cluster, ...JSON.parse(`[${json}]`));
}

/**
 * The requests of the admin socket and the host API; clients get their types from here. A result is sent as JSON, or is an `AdminStream`. Commands of
 * other releases send them too, so a verb never changes.
 */
export const verbs = {
  status: async ({ launcher }) => (await launcher.status()).map(withReplacement),
  obstacles: ({ readiness }) => readiness.obstacles(),
  'awaited-parts': ({ parts }) => parts.obstacles(),
  ready: ({ ready }) => ready.promise,
  'initial-pods': ({ control }) => control?.awaitInitialPods() ?? { unready: [], stale: [], notices: [] },
  now: ({ host }) => host.clock.now(),
  paused: ({ control }) => control?.time?.isPaused ?? false,
  'protocol-version': (): number => PROTOCOL_VERSION,
  build: () => ownBuild,
  shutdown: ({ host, stop }) => void host.timers.after(0, stop),
  backup: ({ launcher }, file: string) => writeNewFile(file, launcher.backup()),

  // These import nothing on demand: the package may have been replaced on disk.
  host: hostReport,
  upgrade: jsonVerb(({ layout }, flags: readonly string[]) => beginCommand(layout.root, 'upgrade', flags)),
  'change-spec': jsonVerb(async ({ layout: { root } }, { shared, flags }: { shared: SharedSpec; flags: string[] }) => {
    await replaceFile(offeredSpecFile(root), JSON.stringify(shared));
    await beginCommand(root, 'upgrade', [...flags, `--config=${offeredSpecFile(root)}`]);
  }),
  'upgrade-outcome': ({ layout }) => outcomeOf(layout.root, 'upgrade'),
  replace: jsonVerb(({ launcher, host }, wanted: Replacement) => replaceInstance(launcher, host.timers, wanted)),
  leave: async ({ layout, departure }, mode?: 'wait'): Promise<DepartureReport | undefined> =>
    mode === 'wait' ? departure.request() : beginCommand(layout.root, 'down').then(() => undefined),

  serve: ({ sessions }, service: string) => sessions.open(service),
  'serve-build': jsonVerb(({ sessions }, build: ServedBuild) => sessions.run(build)),
  'serve-end': ({ sessions }, service: string) => sessions.end(service),

  stop: ({ launcher }, unit: string) => launcher.unitOrMachine(unit).stop(),
  start: ({ launcher }, unit: string) => launcher.unitOrMachine(unit).start(),
  kill: ({ launcher }, unit: string) => launcher.unitOrMachine(unit).kill(),
  'step-down': ({ launcher }, unit: string) => launcher.order(unit, { $case: 'leaveLeadership', value: {} }),
  'log-level': ({ launcher }, unit: string, level: string) =>
    launcher.order(unit, { $case: 'setLogLevel', value: { level } }),

  chaos: async ({ launcher }, subject: string, base64: string) =>
    (await import('./relay-chaos.ts')).relay(launcher, subject, base64),
  history: async ({ launcher }, base64: string) => (await import('./relay-query.ts')).relayQuery(launcher, base64),
  dashboard: jsonVerb(async ({ launcher, layout }, user?: SignIn) =>
    (await import('./relay-sign-in.driver.ts')).relaySignIn(launcher, layout.kubeconfig, user),
  ),

  events: jsonVerb(({ launcher, host }, query: EventQuery) => eventFeed(launcher, host.clock, query)),
  streams: jsonVerb(async ({ launcher, host }, query: EventQuery) =>
    (await import('./stream-feed.ts')).streamFeed(launcher, host, query),
  ),
  'event-survey': ({ launcher, host, layout }, detail?: 'identified') =>
    eventSurvey(launcher, host, detail === 'identified', readRecord(layout.root).server?.list.servers),
  'probe-message': jsonVerb(({ launcher }, message: ProbeMessage) =>
    sendProbeMessage(
      launcher,
      launcher.allPlans.flatMap(({ definition }) => definition ?? []),
      message,
    ),
  ),
  replay: jsonVerb(({ launcher }, request: ReplayRequest) => replayFeed(launcher, request)),
  'delete-consumer': ({ launcher, host }, service: string, stream: string) =>
    deleteConsumer(launcher, host, service, stream),
  'acknowledge-loss': async ({ launcher }, stream: string) =>
    (await launcher.storedEvents?.known.acknowledgeLoss(stream)) ?? [],
  'event-copy': ({ launcher }, stream?: string, sequence?: string) => serveCopy(launcher, stream, sequence),

  logs: jsonVerb(async ({ launcher, host, hosts }, search: RelayedSearch) =>
    (await import('./relay-search.ts')).relaySearch(launcher, host, hosts, search),
  ),
  'log-batches': async ({ launcher }, node: string, base64: string) =>
    (await import('./relay-search.ts')).relayBatches(launcher, node, base64),
  'service-logs': jsonVerb(async ({ layout }, request: ServiceLogRequest) =>
    (await import('../logs/service-log-feed.ts')).serviceLogFeed(layout.logs, request),
  ),
  monitoring: jsonVerb(({ scrapes }, choices: ScrapeChoices) => scrapes.open(choices)),

  images: jsonVerb(async ({ launcher }, request: NodeImageRequest) =>
    (await import('./image-verb.ts')).imageVerb(launcher, request),
  ),
  'image-changes': async ({ images }) => (await images()).state(),
  'image-change': jsonVerb(async ({ images, body }, change: ImageChange) => (await images()).receive(change, body)),
  mappings: jsonVerb(({ binaries }, request: MappingRequest) =>
    (binaries ?? fail('a joined node runs no local binaries')).respond(request),
  ),

  servers: jsonVerb(({ servers }, request: ServerRequest) => (servers ?? fail(noServer)).respond(request)),
  admit: jsonVerb(({ servers }, request: AdmissionRequest) => (servers ?? fail(noServer)).admit(request)),
} satisfies Record<string, (cluster: Target, ...args: never[]) => unknown>;

/** Throws `UnknownVerbError`, and what the verb throws. */
export async function respond(cluster: RunningCluster, path: string, body?: Target['body']): Promise<unknown> {
  const [, name = '', first = '', second = ''] = path.split('/').map(decodeURIComponent);
  if (!Object.hasOwn(verbs, name)) throw new UnknownVerbError(unknownVerbMessage(path));
  cluster.lock?.check();
  const handle = verbs[name as keyof typeof verbs] as (cluster: Target, ...args: string[]) => unknown;
  return handle({ ...cluster, body }, first, second);
}

const noServer = 'run this command on a server of a cluster with --node-ip';

function fail(message: string): never {
  throw new Error(message);
}

async function hostReport(
  { launcher, layout, host, hosts, started, servers }: RunningCluster,
  detail?: 'examined',
): Promise<HostReport> {
  const options = lastOptions(layout);
  const isStarted = started.isReached;
  const units = await (detail === 'examined' ? examineUnits(launcher, host) : launcher.status());
  return {
    isStarted,
    nowMs: host.clock.now(),
    units: [...units.map(withReplacement), ...fullDisks(layout.root)],
    build: ownBuild,
    processes: options?.processes === true,
    kubernetesVersion: hosts.own().isServer ? chosenVersion(options ?? {}) : undefined,
    overload: detail && hostOverload(),
    fieldDigests: detail && servers?.fieldDigests(),
  };
}
