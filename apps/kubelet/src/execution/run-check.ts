import type { Container, Pod } from '@orrery/api/objects';
import { isAllowedSimulated, operatorAnnotation, type RunCheck } from '@orrery/api/simulation';
import type { RunChecks } from '@orrery/service';
import { isTaskPod, runsToCompletion } from '../pod-workers/container-config.ts';

/** For the containers of a Job or hook, and the main one of an operator; `undefined` for those that may be simulated silently. */
export function runCheckOf(runChecks: RunChecks, pod: Pod, container: Container): RunCheck | undefined {
  if (runChecks === 'off') return undefined;
  const { name, image = '' } = container;
  const { annotations = {} } = pod.metadata;
  const mark = annotations[operatorAnnotation];
  const operator = mark?.startsWith(`${name}: `) ? mark.slice(name.length + 2) : undefined;
  const isTask = isTaskPod(pod) && runsToCompletion(pod, container);
  if (!isTask && operator === undefined) return undefined;
  if (isAllowedSimulated(pod, container)) return undefined;
  const check = { image, isStrict: runChecks === 'strict' };
  return isTask ? check : { ...check, operator };
}
