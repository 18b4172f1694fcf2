import type { ManifestObject } from '../scenario/scenario.ts';
import { kindOf } from '../state/comparison.ts';
import { EditedSample } from './edited-sample.ts';
import { failed, type Judgement, passed, skipped, unjudged } from './judgement.ts';
import { act, liveObjectOf } from './step-actions.ts';
import type { TrialParts } from './trial-parts.ts';

const contents = {
  ConfigMap: {},
  Secret: {},
  Service: { spec: { ports: [{ port: 80 }] } },
  PersistentVolumeClaim: {
    spec: { accessModes: ['ReadWriteOnce'], storageClassName: '', resources: { requests: { storage: '1Gi' } } },
  },
};

/** Somebody else uses the operator's namespaces before the sample exists. Its deletion must spare their objects. */
export async function tryBystanders({ context, rest }: TrialParts, manifest: ManifestObject): Promise<Judgement> {
  const { objects, record, expectations } = context;
  const live = liveObjectOf(objects, manifest);
  if (!live) return skipped;
  const created = objects.all.filter(({ key }) => expectations?.[record.step]?.created.includes(key));
  const names = new Set(
    created.flatMap(({ key, object: { metadata } }) =>
      kindOf(key) === 'Namespace' ? metadata.name : metadata.namespace || [],
    ),
  );
  const bystanders = [...names].flatMap((namespace) =>
    Object.entries(contents).map(([kind, content]) => ({
      apiVersion: 'v1',
      kind,
      metadata: { namespace, name: 'unrelated' },
      ...content,
    })),
  );
  const sample = new EditedSample(context, rest, live);
  if (names.size === 0 || !(await sample.remove())) return skipped;
  const namespaces = [...names]
    .map((name) => ({ apiVersion: 'v1', kind: 'Namespace', metadata: { name } }))
    .filter((one) => !liveObjectOf(objects, one));
  record.note('test', `somebody else creates objects in ${[...names].join(', ')}`);
  if (await act(context, { name: 'bystanders', action: 'apply', objects: [...namespaces, ...bystanders] }))
    return skipped;
  if (!(await sample.recreate('beside them', sample.originalContent)))
    return sample.hasOutlastedDeletion ? unjudged : skipped;
  await rest.briefly(() => false);

  // Deleting objects while the sample exists may be the operator's purpose.
  const lasting = () =>
    bystanders
      .flatMap((one) => liveObjectOf(objects, one) ?? [])
      .filter(({ object }) => !object.metadata.deletionTimestamp)
      .map(({ key }) => key);
  const before = lasting();
  const isRemoved = await sample.remove();
  const lost = before.filter((key) => !lasting().includes(key));
  if (!lost[0]) return isRemoved ? passed : skipped;
  return failed({
    headline: `the operator's cleanup deletes ${lost[0]}`,
    detail: `These existed before the sample, and have none of its labels: ${lost.join(', ')}.`,
  });
}
