import { stringify } from 'yaml';
import { type JsonRecord, valueAt } from '../../run/json-path.ts';
import type { Stage } from './stage.ts';
import { gadgetVersions, otherTopology } from './subjects.ts';
import { blur, overlaid, partsOf, variantOf } from './variants.ts';

const managers = ['helm', 'operator', 'kubectl'];

/** Several managers write one object. */
export async function contend(stage: Stage): Promise<void> {
  const { dice, subject } = stage;
  if (dice.chance(0.3)) await stage.create(stage.variant());
  else await stage.patch('apply', '?fieldManager=helm', stage.manifest());
  const steps = [apply, apply, apply, apply, release, edit, edit, removePart];
  if (subject.status) steps.push(writeStatus, writeStatus);
  if (subject.isScalable) steps.push(scale, scale);
  for (let step = 0; step < 8; step += 1) {
    stage.usesOtherVersion = dice.chance(0.25);
    await dice.pick(steps)(stage, `?fieldManager=${dice.pick(managers)}`);
  }
  stage.usesOtherVersion = false;
}

/** Managers apply before and after a CRD's lists and maps change their type. */
export async function changeTopology(stage: Stage, count: number): Promise<void> {
  for (const isChanged of [false, true]) {
    if (isChanged) await stage.crd.install(gadgetVersions(otherTopology));
    for (stage.index = 0; stage.index < count; stage.index += 1)
      for (const manager of stage.dice.sample(managers, 2)) await apply(stage, `?fieldManager=${manager}`);
  }
}

/** The entry is backdated, so that a new time shows within the same second. */
export async function reapply(stage: Stage): Promise<void> {
  const manifest = stage.manifest(stage.variant(0.7));
  await stage.patch('apply', '?fieldManager=helm', manifest);
  const before = await stage.patch('json', '', [
    // A write that changes only the time is ignored.
    { op: 'add', path: '/metadata/generateName', value: 'backdated-' },
    { op: 'add', path: '/metadata/managedFields/0/time', value: '2020-01-01T00:00:00Z' },
  ]);
  const after = await stage.patch('apply', '?fieldManager=helm', manifest);
  const revisions = new Set([before, after].map(({ body }) => valueAt(body, 'metadata', 'resourceVersion')));
  stage.session.observe(`s${stage.index} written`, { isWritten: revisions.size > 1 });
}

/** From kubectl's client-side apply to server-side apply. */
export async function migrate(stage: Stage): Promise<void> {
  const { dice } = stage;
  const manifest = stage.manifest(stage.variant(0.8));
  const recorded = dice.chance(0.7) ? {} : dice.pick([{ apiVersion: 'v0' }, { kind: undefined }, { unknown: 1 }]);
  const annotations = {
    'kubectl.kubernetes.io/last-applied-configuration': JSON.stringify({ ...manifest, ...recorded }),
  };
  await stage.create(overlaid(manifest, { metadata: { annotations } }) as JsonRecord, 'kubectl-client-side-apply');
  if (dice.chance(0.3)) await edit(stage, '?fieldManager=kubectl-edit');
  await stage.patch('apply', '?fieldManager=kubectl', stage.manifest(stage.variant(0.8)));
  await apply(stage, `?fieldManager=${dice.pick(managers)}`);
}

function change(stage: Stage, fields = stage.variant(stage.dice.pick([0.3, 0.6, 0.8]))): JsonRecord {
  return stage.dice.chance(0.25) ? blur(fields, stage.dice) : fields;
}

async function apply(stage: Stage, rest: string, manifest = stage.manifest(change(stage))): Promise<void> {
  const body = stage.dice.chance(0.2) ? stringify(manifest, { version: '1.1' }) : manifest;
  await stage.patch('apply', `${rest}&force=${stage.dice.chance(0.5)}`, body);
}

function release(stage: Stage, query: string): Promise<void> {
  return apply(stage, query, stage.manifest(stage.dice.pick([{}, stage.variant(0)])));
}

async function edit(stage: Stage, rest: string, fields = change(stage)): Promise<void> {
  const form = stage.dice.pick(['update', 'merge', stage.isCustom ? 'merge' : 'strategic'] as const);
  const path = stage.path + rest;
  if (form !== 'update') await stage.patch(form, rest, fields);
  else {
    const { code, body } = await stage.session.connection.send({ path });
    await stage.check(form, {
      method: 'PUT',
      path,
      body: overlaid(code === 200 ? body : { metadata: { name: stage.name } }, fields),
    });
  }
}

async function removePart(stage: Stage, query: string): Promise<void> {
  await stage.patch('json', query, [{ op: 'remove', path: stage.dice.pick(partsOf(stage.variant(0.8))).pointer }]);
}

function writeStatus(stage: Stage, query: string): Promise<void> {
  const { dice, subject } = stage;
  const fields = change(stage, {
    ...(dice.chance(0.3) && stage.variant()),
    status: variantOf(subject.status ?? {}, dice, 0.7),
  });
  const rest = dice.chance(0.85) ? `/status${query}` : query;
  return dice.chance(0.6) ? apply(stage, rest, stage.manifest(fields)) : edit(stage, rest, fields);
}

async function scale(stage: Stage, query: string): Promise<void> {
  const spec = { replicas: stage.dice.pick([0, 1, 2, 3, undefined]) };
  if (stage.dice.chance(0.5)) await edit(stage, `/scale${query}`, { spec });
  // Upstream fails to apply a custom resource's scale. A dry run keeps that from changing the later steps.
  else
    await apply(
      stage,
      `/scale${query}${stage.isCustom ? '&dryRun=All' : ''}`,
      stage.manifest({ apiVersion: 'autoscaling/v1', kind: 'Scale', spec }),
    );
  await stage.check('scaled', { path: stage.path });
}
