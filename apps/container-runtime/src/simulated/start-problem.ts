import { type ContainerScript, findExecResponse } from '@orrery/api/simulation';
import type * as cri from '@orrery/proto/cri';
import { obstacleTo } from './shell/run-command.ts';
import type { ShellWorld } from './shell/shell-world.ts';

/** No OCI runtime starts a process with less. */
const memoryBytesMin = 256n * 1024n;

/** runc's error for a limit that is too low, mostly one without a unit. */
export function memoryProblem(resources: cri.LinuxContainerResources | undefined): string | undefined {
  const limit = resources?.memoryLimitInBytes ?? 0n;
  return limit > 0n && limit < memoryBytesMin ? 'container init was OOM-killed (memory limit too low?)' : undefined;
}

/** Why the container would not start with any image. */
export function startProblem(
  { command, args, mounts, linux }: cri.ContainerConfig,
  script: ContainerScript,
  world: Pick<ShellWorld, 'files'>,
): Promise<string | undefined> | string | undefined {
  const [program = ''] = command;
  const problem = memoryProblem(linux?.resources);
  if (problem || !mounts.some(({ containerPath }) => program.startsWith(containerPath))) return problem;
  if (script.exitAfter !== undefined || findExecResponse(script.exec, [...command, ...args])) return undefined;
  return obstacleTo(program, world).then((obstacle) => obstacle && `exec: ${JSON.stringify(program)}: ${obstacle}`);
}
