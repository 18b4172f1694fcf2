import { once } from 'node:events';
import { join } from 'node:path';
import { text } from 'node:stream/consumers';
import type { Fault } from '@orrery/proto/chaos';
import type { StreamingProcesses } from '@orrery/runtime';
import { OrderRefusedError, type Revert } from '@orrery/service';
import { holdingScript, networkSteps } from './network-commands.ts';

/**
 * Joins a container's cgroup, and uses CPU for a share of each 100 ms or holds memory. It exits with the container, whose cgroup could otherwise not be
 * removed. The line comes before the allocation, which the kernel may answer with an OOM kill.
 */
const stressScript = `
const [containerPid, share, megabytes, ...files] = process.argv.slice(1);
for (const file of files) require('node:fs').writeFileSync(file, String(process.pid));
console.log();
globalThis.ballast = Buffer.alloc(megabytes * 2 ** 20, 1);
process.stdin.on('end', () => process.exit()).resume();
(function turn() {
  process.kill(Number(containerPid), 0);
  for (const until = performance.now() + share * 100; performance.now() < until; );
  setTimeout(turn, 100 - share * 100);
})();`;

/** `enter` runs the command that follows it in the pod's network namespace. */
export function injectIntoNetwork(
  processes: StreamingProcesses,
  fault: Fault,
  enter: readonly string[],
  podIps: readonly string[],
): Promise<Revert> {
  const [command = '', ...args] = enter;
  return hold(processes, command, [...args, 'sh', '-c', holdingScript(networkSteps(fault, podIps))]);
}

export function stressContainer(
  processes: StreamingProcesses,
  { kind, rate, megabytes }: Fault,
  container: { readonly cgroup: string; readonly cgroupVersion: 1 | 2; readonly pid: number },
): Promise<Revert> {
  // In cgroup v1, usage is counted by cpuacct, which may be mounted apart from cpu.
  const controllers = container.cgroupVersion === 2 ? [''] : kind === 'cpu' ? ['cpu', 'cpuacct'] : ['memory'];
  const files = controllers.map((controller) => join('/sys/fs/cgroup', controller, container.cgroup, 'cgroup.procs'));
  const amounts = [container.pid, kind === 'cpu' ? rate : 0, megabytes].map(String);
  return hold(processes, process.execPath, ['-e', stressScript, ...amounts, ...files]);
}

/** The fault lasts while the process has its input, so it also ends when this runtime is killed. */
async function hold(processes: StreamingProcesses, command: string, args: readonly string[]): Promise<Revert> {
  const child = await processes.stream(command, args);
  const errors = text(child.stderr);
  child.stdin.on('error', () => child.kill());
  const revert = async (): Promise<void> => {
    child.stdin.end();
    await child.exited;
  };
  const hasBegun = await Promise.race([once(child.stdout, 'data'), once(child.stdout, 'end').then(() => undefined)]);
  if (hasBegun) return revert;
  await revert();
  const problem = (await errors).trim();
  throw new OrderRefusedError(/qdisc kind is unknown/.test(problem) ? "delay needs the kernel's sch_netem" : problem);
}
