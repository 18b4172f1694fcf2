import type { Pod } from '@orrery/api/objects';
import type { Scenario } from '../scenario/scenario.ts';
import type { Change } from '../state/live-objects.ts';
import { isScheduled } from '../state/object-fields.ts';

/** A pod whose image has not run. */
export interface SimulatedPod {
  readonly image: string;
  /** The name of its Job, if it has completed. */
  readonly completedJob?: string | undefined;
}

/** Those that a step has changed, also if they are gone by its end, as those of a Job with a TTL may be. */
export async function simulatedPods(
  { containers, operands }: Pick<Scenario, 'containers' | 'operands'>,
  changes: readonly Pick<Change, 'key' | 'object'>[],
): Promise<SimulatedPod[]> {
  if (containers) return [];
  const isMapped = await mappedBy(operands);
  const pods = changes.flatMap(({ key, object }) =>
    object.kind === 'Pod' && !isScheduled(key) ? (object as Pod) : [],
  );
  const latest = new Map(pods.map((pod) => [pod.metadata.uid, pod]));
  return [...latest.values()].flatMap(({ metadata, spec, status }) => {
    const image = spec.containers[0]?.image;
    if (!image || isMapped(image)) return [];
    const job = metadata.ownerReferences?.find(({ kind }) => kind === 'Job');
    return { image, completedJob: status.phase === 'Succeeded' ? job?.name : undefined };
  });
}

async function mappedBy(operands: Scenario['operands']): Promise<(image: string) => boolean> {
  if (operands.length === 0) return () => false;
  const { ImageMappings } = await import('@orrery/container-runtime');
  const mappings = new ImageMappings<string>();
  for (const { image } of operands) mappings.set(image, image);
  return (image) => mappings.find(image) !== undefined;
}
