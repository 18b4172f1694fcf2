import { type Pod, RuntimeClass } from '@orrery/api/objects';
import { awaited, type Task } from '@orrery/runtime';
import type { PodExecution } from '../execution/pod-execution.ts';
import type { NodeContext } from './node-context.ts';
import { sandboxConfig } from './sandbox-config.ts';
import { startProblem } from './start-problem.ts';

const hostnameLengthMax = 64;

/** Starts a sandbox with the handler of the pod's runtime class. False: an event tells why there is none. */
export function* startSandbox(context: NodeContext, execution: PodExecution, pod: Pod, attempt: number): Task<boolean> {
  const { events } = context;
  if (attempt > 0)
    events.event(pod, 'Normal', 'SandboxChanged', 'Pod sandbox changed, it will be killed and re-created.');
  let problem: string | undefined;
  try {
    problem = yield* tryToStart(context, execution, pod, attempt);
  } catch (error) {
    problem = startProblem(error);
  }
  context.counters.sandboxStarted(pod, problem !== undefined);
  if (problem) events.event(pod, 'Warning', 'FailedCreatePodSandBox', `Failed to create pod sandbox: ${problem}`);
  return problem === undefined;
}

function* tryToStart(
  { api, cri, sandbox, volumeDriver }: NodeContext,
  execution: PodExecution,
  pod: Pod,
  attempt: number,
): Task<string | undefined> {
  const config = sandboxConfig(pod, attempt, sandbox);
  execution.annotateSandbox(config.annotations);
  if (config.hostname.length > hostnameLengthMax) {
    const lengths = `${hostnameLengthMax} characters is the max, ${config.hostname.length} characters requested`;
    return `failed to construct FQDN from pod hostname and cluster domain, FQDN ${config.hostname} is too long (${lengths})`;
  }
  const name = pod.spec.runtimeClassName;
  const runtimeHandler = name ? (yield* awaited(api.get(RuntimeClass, { namespace: '', name })))?.handler : '';
  if (runtimeHandler === undefined) return `runtimeclass.node.k8s.io "${name}" not found`;
  yield* awaited(volumeDriver.makeFolder(config.logDirectory));
  yield* awaited(cri.runPodSandbox({ config, runtimeHandler }));
  return undefined;
}
