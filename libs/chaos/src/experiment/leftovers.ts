import { Namespace } from '@orrery/api/objects';
import { formatDuration, type Milliseconds, unlessAborted, withDeadline } from '@orrery/runtime';
import type { ChaosCluster } from '../cluster/chaos-cluster.ts';
import { pollUntil } from '../cluster/poll-until.ts';
import { messageOf } from '../description/chaos-error.ts';
import { labelOf, type Stage } from './stage.ts';

/** `orrery why` gives a finalizer a minute. */
const deletionTimeMin: Milliseconds = 70_000;
/** A namespace controller has looked at a deleted namespace by then. */
const controllerTime: Milliseconds = 20_000;
const interval: Milliseconds = 500;
const diagnosisTimeout: Milliseconds = 10_000;
const sentencesMax = 3;

/** What a run has deleted, and is still there. `stuck` fails it, and with `unfinished` it cannot pass. */
export interface Leftovers {
  readonly kind: 'stuck' | 'unfinished' | 'unattended';
  readonly text: string;
}

/** Waits until the closed stage is gone, for at least `recovery`. Never rejects. */
export async function leftoversOf(
  cluster: ChaosCluster,
  stage: Stage,
  recovery: Milliseconds,
  signal: AbortSignal,
): Promise<Leftovers | undefined> {
  const { namespace: name } = stage;
  const { clock } = cluster.host;
  const [from, timeout] = [clock.monotonic(), Math.max(recovery, deletionTimeMin)];
  const hasController = cluster.instances.some(({ service }) => service.name === 'controller-manager');
  let left: Leftovers | undefined;
  const look = async (): Promise<Leftovers | undefined> => {
    const namespace = await cluster.api.get(Namespace, { namespace: '', name });
    if (!namespace) return undefined;
    const own = (await stage.remaining()).map((one) => `${labelOf(one)}${finalizersText(one.metadata.finalizers)}`);
    const { conditions = [] } = namespace.status ?? {};
    if (own.length + conditions.length === 0 && !hasController) return undefined;
    if (own.length + conditions.length === 0)
      return { kind: 'unattended', text: `the namespace ${name} is left, because no namespace controller removes it` };
    const others = conditions.flatMap(({ status, message = '' }) => (status === 'True' ? message : []));
    return { kind: 'stuck', text: (own.length > 0 ? own : others).slice(0, sentencesMax).join('; ') };
  };
  await pollUntil(cluster, { timeout, interval, signal }, async () => {
    left = await look().catch((error: unknown) => ({ kind: 'unfinished', text: messageOf(error) }) as const);
    return !left || (left.kind === 'unattended' && clock.monotonic() - from > controllerTime);
  });
  if (!left || left.kind === 'unattended' || signal.aborted) return left;
  const { kind, text } = left.kind === 'stuck' ? await explained(cluster, name, left, signal) : left;
  return { kind, text: `the namespace ${name} is not gone ${formatDuration(timeout)} after its deletion: ${text}` };
}

/** A pod with a long grace period, for example, is slow and not stuck. */
async function explained({ diagnose, host }: ChaosCluster, namespace: string, left: Leftovers, signal: AbortSignal) {
  if (!diagnose) return left;
  const report = await withDeadline(
    host.timers,
    diagnosisTimeout,
    (late) => unlessAborted(diagnose(namespace), late),
    signal,
  ).catch(() => undefined);
  if (!report) return left;
  const causes = report.problems.map(({ diagnosis }) => diagnosis.sentence);
  if (causes.length > 0) return { kind: 'stuck', text: causes.slice(0, sentencesMax).join(' ') } as const;
  const [waiting] = report.waiting;
  return waiting ? ({ kind: 'unfinished', text: `${waiting} A longer recovery waits for it.` } as const) : left;
}

function finalizersText(finalizers: readonly string[] = []): string {
  return finalizers.length > 0 ? ` still has ${finalizers.join(', ')}` : ' still exists';
}
