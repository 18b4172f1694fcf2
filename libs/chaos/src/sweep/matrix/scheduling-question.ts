import { keyOf, Pod } from '@orrery/api/objects';
import { isPodActive, isPodReady } from '@orrery/controller';
import { type Milliseconds, sleepOrStop, unlessAborted, withDeadline } from '@orrery/runtime';
import { answerTimeout, type ChaosCluster } from '../../cluster/chaos-cluster.ts';
import { ok } from '../../probes/question.ts';
import { replacementTime } from '../../probes/replacement-question.ts';
import type { SampledQuestion } from './probe-samples.ts';

const pollInterval: Milliseconds = 250;

/** Each attempt deletes the one pod of a Deployment, and lasts until another is ready. Its message names the step that took longest. */
export function schedulingQuestion(
  { api, host }: ChaosCluster,
  namespace: string,
  labelSelector: string,
): SampledQuestion {
  const ask: SampledQuestion['ask'] = async (signal) => {
    let victim: string | undefined;
    /** What is still missing. */
    const advance = async (): Promise<string | undefined> => {
      const pods = (await api.list(Pod, { namespace, labelSelector })).items.filter(isPodActive);
      victim ??= pods.find(isPodReady)?.metadata.uid;
      const old = pods.find(({ metadata }) => metadata.uid === victim);
      if (old) return api.delete(Pod, keyOf(old)).then(() => 'not deleted');
      if (pods.some(isPodReady)) return undefined;
      if (pods.length === 0) return 'not created';
      return pods.some(({ spec }) => spec.nodeName) ? 'not ready' : 'not scheduled';
    };
    const waits = new Map<string, Milliseconds>();
    while (!signal.aborted) {
      const began = host.clock.monotonic();
      const missing = await withDeadline(host.timers, answerTimeout, (late) => unlessAborted(advance(), late), signal)
        // The probe of writes reports the errors of the API.
        .catch(() => 'not readable');
      if (missing === undefined) break;
      await sleepOrStop(host.timers, pollInterval, signal);
      waits.set(missing, (waits.get(missing) ?? 0) + host.clock.monotonic() - began);
    }
    const [longest] = [...waits].sort((one, other) => other[1] - one[1]);
    return ok(longest && `in which the pod was mostly ${longest[0]}`);
  };
  return { claim: 'a deleted pod is replaced by a ready one', latencyMax: replacementTime, ask };
}
