import { errorMessage, plain, SystemClock, SystemTimers } from '@orrery/runtime';
import { askAdmin } from '../../channels/admin/admin-socket.driver.ts';
import { responseTimeoutMs, WaitTimeoutError } from '../../channels/admin/wait-timeout.ts';
import { ClusterHosts } from '../../channels/hosts/cluster-hosts.driver.ts';
import {
  type HostReport,
  type SurveyedHost,
  surveyHost,
  surveyHosts,
  unitsOfHost,
} from '../../channels/hosts/host-survey.ts';
import type { OtherHost } from '../../channels/hosts/other-host.driver.ts';
import type { Cluster } from '../../data-directory/known-clusters.driver.ts';
import { buildText, ownBuild } from '../../host/own-build.ts';
import type { SharedSpec } from '../../launcher/servers/shared-spec.ts';
import { UpgradeError } from '../../launcher/take-over/take-over.ts';
import type { CommandOutcome } from '../../launcher/verbs/own-commands.driver.ts';
import type { Terminal } from '../../terminal/terminal.ts';

const quorumServices = ['host', 'disk', 'nats', 'storage', 'apiserver'];
const lookIntervalMs = 500;
export const stoppedServer = 'this server is stopped; start it with orrery up, and repeat the command';

/** After this host: has each other one run `orrery upgrade` in turn, servers first. Stops at the first that fails; an unreachable one fails the command at its end. */
export async function upgradeOtherHosts(
  cluster: Cluster,
  { version, shared }: { readonly version?: string | undefined; readonly shared?: SharedSpec | undefined },
  timeoutMs: number,
  terminal: Terminal,
): Promise<void> {
  const surveyed = await surveyHosts(new ClusterHosts(cluster.root).others());
  const reachable = surveyed.flatMap(({ host, report }) => (report ? host : []));
  const servers = reachable.filter(({ isServer }) => isServer);
  const obstacles = async () => [
    ...(await askAdmin(cluster.adminSocket, ['obstacles'], responseTimeoutMs)),
    ...(await surveyHosts(servers)).flatMap(problemsOf),
  ];
  for (const host of reachable) {
    terminal.note(`upgrading ${host.node}`);
    await waitFor(`the servers to be healthy before ${host.node} is upgraded`, timeoutMs, obstacles);
    // A worker takes the version from the cluster.
    const flags = host.isServer && version ? [`--kubernetes-version=${version}`] : [];
    const output = await upgradeHost(host, flags, host.isServer ? shared : undefined, timeoutMs);
    const messages = shared ? output.flatMap((line) => /^orrery: (.*)/.exec(line)?.[1] ?? []) : [];
    for (const message of messages) terminal.warn(`${host.node}: ${message}`);
    const { report, problem } = await surveyHost(host);
    if (!report) throw new UpgradeError(`${host.node} failed after its upgrade: ${problem}`);
    terminal.result(
      { host: host.node, build: report.build },
      plain(`${host.node} runs ${shared ? 'the new specification' : buildText(report.build)}`),
    );
  }
  const missed = surveyed.flatMap(({ host, problem }) => (problem ? `${host.node}: ${problem}` : []));
  if (missed.length > 0)
    throw new UpgradeError(['these hosts were not upgraded; run orrery upgrade on each', ...missed].join('\n  '));
}

/** Before a change of the specification, which a missed server would keep. Throws `UpgradeError`. */
export async function requireEqualServers({ root }: Cluster): Promise<void> {
  const servers = await surveyHosts(new ClusterHosts(root).otherServers());
  const problems = servers.flatMap(({ host, report, problem }) => {
    if (!report) return `${host.node}: ${problem}; start it, or run orrery host remove ${host.node}`;
    const isEqual = report.build.version === ownBuild.version;
    return isEqual
      ? []
      : plain(`${host.node} runs ${report.build.version}; first run orrery upgrade --all-hosts alone`);
  });
  if (problems.length > 0) throw new UpgradeError(['nothing was changed', ...problems].join('\n  '));
}

/** Its command ends when the host is healthy. Resolves with the end of its output. */
async function upgradeHost(
  host: OtherHost,
  flags: readonly string[],
  shared: SharedSpec | undefined,
  timeoutMs: number,
): Promise<string[]> {
  const all = [...flags, `--timeout=${Math.ceil(timeoutMs / 1_000)}s`];
  await host.ask(shared ? ['change-spec', { shared, flags: all }] : ['upgrade', all], responseTimeoutMs);
  let lines: string[] = [];
  await waitFor(
    `the upgrade of ${host.node}, whose output is in run/upgrade.out of its data directory`,
    timeoutMs,
    async () => {
      const { exitCode, output = 'it goes on' } = await host
        .ask(['upgrade-outcome'], responseTimeoutMs)
        .catch((error: unknown): CommandOutcome => ({ output: errorMessage(error) }));
      lines = output.split('\n').map((line) => plain(line));
      if (exitCode)
        throw new UpgradeError(
          [`the upgrade of ${host.node} failed, so no further host was upgraded`, ...lines].join('\n  '),
        );
      return exitCode === 0 ? [] : lines;
    },
  );
  return lines;
}

async function waitFor(awaited: string, timeoutMs: number, look: () => Promise<string[]>): Promise<void> {
  const clock = new SystemClock();
  const deadline = clock.monotonic() + timeoutMs;
  for (let obstacles = await look(); obstacles.length > 0; obstacles = await look()) {
    if (clock.monotonic() > deadline) throw new WaitTimeoutError(awaited, timeoutMs, obstacles);
    await new SystemTimers().sleep(lookIntervalMs);
  }
}

/** Names the hosts that differ from this one, which runs. */
export async function reportOtherBuilds({ root, adminSocket }: Cluster, terminal: Terminal): Promise<void> {
  const others = new ClusterHosts(root).others();
  if (others.length === 0) return;
  const own = await askAdmin(adminSocket, ['host'], responseTimeoutMs);
  const differenceOf = ({ build, kubernetesVersion = own.kubernetesVersion }: HostReport) => {
    if (buildText(build) !== buildText(own.build))
      return `still runs ${buildText(build)}; install this build there, and run orrery upgrade`;
    if (kubernetesVersion !== own.kubernetesVersion)
      return `runs Kubernetes ${kubernetesVersion}; each server needs orrery upgrade --kubernetes-version`;
    return undefined;
  };
  for (const { host, report, problem } of await surveyHosts(others)) {
    const difference = report ? differenceOf(report) : `may run another build: ${problem}`;
    if (difference) terminal.note(plain(`${host.node} ${difference}`));
  }
}

/** Before this server's storage member restarts. Throws `UpgradeError` unless the other servers are a healthy quorum; one other never is. */
export async function guardQuorum(root: string, terminal: Terminal): Promise<void> {
  const others = new ClusterHosts(root).otherServers();
  if (others.length === 1) terminal.warn('two servers have no quorum while one restarts: writes stop until it is back');
  if (others.length < 2) return;
  const problems = (await surveyHosts(others)).flatMap((server) => problemsOf(server)[0] ?? []);
  const [healthy, quorum] = [others.length - problems.length, Math.floor((others.length + 1) / 2) + 1];
  if (healthy >= quorum) return;
  const summary = `nothing was upgraded: a quorum needs ${quorum} healthy servers, and without this one there would be ${healthy}`;
  throw new UpgradeError(
    [summary, ...problems, 'start or repair them, or remove a lost one with orrery host remove'].join('\n  '),
  );
}

/** What keeps a server from counting towards the quorum. */
export function problemsOf(host: SurveyedHost): string[] {
  return unitsOfHost(host)
    .filter(({ healthy, service }) => !healthy && quorumServices.includes(service))
    .map(({ instance, message, state }) => `${instance}: ${message || state}`);
}
