import { spawn } from 'node:child_process';
import { once } from 'node:events';
import { constants } from 'node:os';
import { errorMessage, plainLines, systemProcesses } from '@orrery/runtime';
import type { Call } from '../../../command-line/command.ts';
import { oneOf } from '../../../command-line/option-values.ts';
import { chosenCluster } from '../../../data-directory/known-clusters.driver.ts';
import { imageOf } from '../../../drivers/docker/docker-cluster.driver.ts';
import { checkEngine } from '../../../drivers/docker/engine.driver.ts';
import { type HostCheck, hostChecks, obstaclesTo } from '../../../host/host-checks.ts';
import { hostFacts } from '../../../host/host-facts.driver.ts';
import { ownProgram } from '../../../host/own-package.ts';
import { inPlaceOfRoot, rootlessChecks } from '../../../host/rootless-checks.ts';
import { loadBridgeFilter } from '../../../launcher/machine-network/machine-network.driver.ts';
import type { driverFlags } from '../../../options/up-flags.ts';
import type { Paint } from '../../../terminal/terminal.ts';
import { ProbeCluster } from './probe-cluster.driver.ts';
import { containerSteps } from './probe-objects.ts';
import {
  engineFix,
  fixesInDocker,
  fixOf,
  ProbeError,
  probeSteps,
  type StepName,
  type StepResult,
} from './probe-steps.ts';

const marker = 'ORRERY_PROBE_HAS_NETWORK';
const stopSignals = ['SIGINT', 'SIGTERM', 'SIGHUP'] as const;

/** Runs a real pod in a temporary cluster, and prints each step. The exit code is 1 if one fails. */
export async function probe({ values, terminal }: Call<typeof driverFlags>): Promise<void> {
  const { root } = chosenCluster(values);
  const facts = hostFacts(root);
  const checks = inPlaceOfRoot(hostChecks(facts), rootlessChecks(facts));
  const obstacles = obstaclesTo('containers', checks);
  const { ORRERY_DRIVER: preferred, ORRERY_DRIVER_IMAGE: preferredImage } = process.env;
  const driver = values.driver ?? (obstacles.length > 0 && preferred === 'docker' ? preferred : 'native');
  const isInDocker = oneOf('driver', driver, ['native', 'docker']) === 'docker';
  if (!isInDocker && obstacles.length === 0 && needsOwnNetwork()) {
    process.exitCode = await rerunInOwnNetwork();
    return;
  }

  const interruption = new AbortController();
  const { signal } = interruption;
  for (const name of stopSignals) process.on(name, () => interruption.abort(name));
  const cluster = new ProbeCluster(root);
  const steps: StepResult[] = [];
  const passes = async (name: StepName, work: () => Promise<void>): Promise<boolean> => {
    const isCutOff = () => signal.aborted && name !== 'removal';
    if (isCutOff()) return false;
    terminal.progress(`  ...      ${name}`);
    const result = await attempt(name, work, isInDocker ? (fixesInDocker[name] ?? engineFix) : fixOf(name, checks));
    if (isCutOff()) return false;
    steps.push(result);
    if (!values.json) terminal.print(line(result, terminal.paint));
    return result.ok;
  };

  const mode = facts.isRoot ? "as root, apart from the host's network and firewall" : 'without root';
  terminal.note(`Probing ${isInDocker ? 'with --driver docker' : mode}, in ${cluster.layout.root}`);
  let image: string | undefined;
  const checkHost = async (): Promise<void> => {
    if (!isInDocker) return rejectObstacles(obstacles);
    await checkEngine(probeSteps.host.timeoutMs);
    image = await imageOf({ image: values['driver-image'] ?? (preferredImage || undefined) }, terminal);
  };
  if (await passes('host', checkHost)) {
    if (await passes('cluster', () => cluster.start(image)))
      for (const name of ['claim', 'network', ...containerSteps] as const)
        if (!(await passes(name, () => cluster.pass(name, signal)))) break;
    await passes('removal', () => cluster.remove());
  }

  const failed = steps.find(({ ok }) => !ok);
  const ok = !failed && !signal.aborted;
  const unfinished = failed ? `The probe failed at the step ${failed.name}.` : 'The probe was interrupted.';
  const passed = `This ${isInDocker ? 'engine' : 'host'} runs real pods.`;
  terminal.result({ ok, driver, rootless: !facts.isRoot && !isInDocker, steps }, ok ? passed : unfinished);
  if (signal.aborted) process.exitCode = 128 + constants.signals[signal.reason as (typeof stopSignals)[number]];
  else if (failed) process.exitCode = 1;
}

function rejectObstacles(obstacles: readonly HostCheck[]): void {
  if (obstacles.length === 0) return;
  throw new ProbeError(obstacles.map(({ detail }) => detail).join('\n'), obstacles.map(({ fix }) => fix).join('\n'));
}

async function attempt(name: StepName, work: () => Promise<void>, usualFix: string): Promise<StepResult> {
  const begun = performance.now();
  const outcome = await work().then(
    () => ({ ok: true, detail: probeSteps[name].proves }),
    (error: unknown) => ({
      ok: false,
      detail: errorMessage(error),
      fix: (error instanceof ProbeError && error.fix) || usualFix,
    }),
  );
  return { name, ...outcome, tookMs: Math.round(performance.now() - begun) };
}

function line({ name, ok, detail, fix = '' }: StepResult, paint: Paint): string {
  if (ok) return `  ${paint('green', 'ok')}       ${name}: ${detail}`;
  const rest = [...plainLines(detail).split('\n'), ...fix.split('\n').map((command) => `fix: ${command}`)];
  return `  ${paint('red', 'failed')}   ${name}: ${rest.join('\n           ')}`;
}

/** Root's cluster takes the host's bridge, routes and rules, which a running one may have. A rootless cluster has its own. */
function needsOwnNetwork(): boolean {
  return process.getuid?.() === 0 && process.env[marker] === undefined;
}

/** Runs this process's command line again in a new network namespace. Resolves with its exit code. */
async function rerunInOwnNetwork(): Promise<number> {
  // Here, because the module filters the bridges of the host's namespace too, until that is turned off.
  await loadBridgeFilter(systemProcesses);
  const command = [process.execPath, ownProgram, ...process.argv.slice(2)];
  const child = spawn('unshare', ['--net', 'sh', '-ec', 'ip link set lo up; exec "$@"', 'sh', ...command], {
    env: { ...process.env, [marker]: '1' },
    stdio: 'inherit',
  });
  for (const signal of stopSignals) process.on(signal, () => child.kill(signal));
  const [exitCode] = await once(child, 'exit');
  return exitCode ?? 1;
}
