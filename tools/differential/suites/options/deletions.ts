import type { Dice } from '../../run/dice.ts';
import type { JsonRecord } from '../../run/json-path.ts';
import type { CheckedRequest } from '../../run/session.ts';
import { check, type Identity, identityOf, mergePatch, otherUid, type Subject, someOf, withQuery } from './subject.ts';

const hold = 'example.com/hold';
const policies = ['Orphan', 'Foreground', 'Background', 'Orphan', 'Foreground', 'Background', 'foreground', ''];
const mistakenBodies = [
  { dryRun: 'All' },
  { dryRun: true },
  { gracePeriodSeconds: '0' },
  { gracePeriodSeconds: 1.5 },
  { orphanDependents: 'true' },
  { propagationPolicy: true },
  { preconditions: 'uid' },
  { preconditions: { resourceVersion: 7 } },
  { force: true },
  { kind: 'Pod', apiVersion: 'v1' },
  { kind: 'deleteOptions' },
  { kind: 'DeleteOptions', apiVersion: 'apps/v1' },
  [],
  'null',
  '""',
  '{',
  'dryRun=All',
];

export function deleteOptions(dice: Dice, { uid, resourceVersion }: Identity): JsonRecord {
  return someOf<unknown>(
    dice,
    {
      gracePeriodSeconds: [0, 0, 20, 600, -1, null],
      propagationPolicy: [...policies, null],
      orphanDependents: [true, false, null],
      dryRun: [['All'], ['All'], [], ['all'], ['']],
      preconditions: [
        { uid },
        { resourceVersion },
        { uid: otherUid },
        { resourceVersion: '1' },
        { uid: '' },
        { resourceVersion: '' },
        { uid: null },
      ],
      kind: ['DeleteOptions'],
      apiVersion: ['v1', 'meta.k8s.io/v1'],
    },
    3,
  );
}

function deletion(
  dice: Dice,
  path: string,
  identity: Identity,
  selection: Record<string, string> = {},
): CheckedRequest {
  const query = someOf(
    dice,
    {
      gracePeriodSeconds: ['0', '0', '20', '600', '-5', '30s', ''],
      propagationPolicy: policies,
      orphanDependents: ['true', 'false', '', 'no'],
      dryRun: ['All', 'All', '', 'true'],
      uid: [identity.uid, otherUid],
      force: ['true'],
    },
    2,
  );
  const body = dice.chance(0.2) ? dice.pick(mistakenBodies) : deleteOptions(dice, identity);
  const place = dice.pick(['query', 'query', 'body', 'body', 'body', 'both', 'none']);
  return {
    method: 'DELETE',
    path: withQuery(path, { ...selection, ...((place === 'query' || place === 'both') && query) }),
    ...((place === 'body' || place === 'both') && { body }),
  };
}

/** Two deletions of one object, and writes to it while it may be terminating. */
export async function deletions(subject: Subject, round: number): Promise<void> {
  const { session } = subject;
  const { dice } = session;
  const name = `item-${round}`;
  const path = `${subject.path}/${name}`;
  const finalizers =
    round === 0 ? [hold] : dice.pick([[], [], [], [hold], [hold], ['orphan'], ['foregroundDeletion', hold]]);
  const identity = await subject.create(name, { finalizers });
  const recreate = { method: 'POST', path: subject.path, body: subject.object(name) };
  if (round === 0) {
    await check(session, 'dryRun as a string', { method: 'DELETE', path, body: { dryRun: 'All' } });
    await check(session, 'held', { method: 'DELETE', path });
    await check(session, 'create while terminating', recreate);
  }
  await check(session, `delete with [${finalizers}]`, deletion(dice, path, identity));
  await check(session, 'delete again', deletion(dice, path, identity));
  if (finalizers.length === 0) return;
  const changes = [
    { finalizers: null },
    { finalizers: [] },
    { finalizers: [hold, 'example.com/new'] },
    { deletionTimestamp: null },
    { deletionGracePeriodSeconds: 5 },
    { labels: { a: 'b' } },
  ];
  await check(session, 'write', dice.pick([recreate, ...changes.map((metadata) => mergePatch(path, { metadata }))]));
  await check(session, 'read', { path });
}

export async function collections(subject: Subject, round: number): Promise<void> {
  const { session, path } = subject;
  const { dice } = session;
  const labels = { round: `r${round}` };
  const labelSelector = `round=r${round}`;
  const identity = await subject.create(`a-${round}`, { labels });
  await subject.create(`b-${round}`, { labels, finalizers: dice.pick([[], [hold]]) });
  const selection = someOf(
    dice,
    {
      labelSelector: [labelSelector, `${labelSelector},absent`, 'round in r1'],
      fieldSelector: [`metadata.name=b-${round}`, `metadata.name!=b-${round}`, 'spec.colour=red'],
      limit: ['1', '0', '5', 'all'],
      resourceVersionMatch: ['', '', 'Exact'],
    },
    1,
  );
  await check(session, 'delete', deletion(dice, path, identity, { labelSelector, ...selection }));
  await check(session, 'rest', { path: withQuery(path, { labelSelector }) });
}

export async function namespaces({ session }: Subject, round: number): Promise<void> {
  const { dice } = session;
  const name = `${session.namespace}-${round}`;
  const path = `/api/v1/namespaces/${name}`;
  const create = { method: 'POST', path: '/api/v1/namespaces', body: { metadata: { name } } };
  const identity = identityOf(await session.prepare(create));
  const finalize = (finalizers: string[]) => ({
    method: 'PUT',
    path: `${path}/finalize`,
    body: { metadata: { name }, spec: { finalizers } },
  });
  const content = { method: 'POST', path: `${path}/configmaps?dryRun=All`, body: { metadata: { name: 'a' } } };
  if (dice.chance(0.2)) await check(session, 'finalize early', finalize([]));
  await check(session, 'delete', deletion(dice, path, identity));
  if (round % 3 === 0) {
    await check(session, 'delete plainly', { method: 'DELETE', path });
    // Upstream's admission sees a namespace's termination and its removal late.
    const isGone = (await session.connection.send({ path })).code === 404;
    await session.until(content, ({ code }) => (isGone ? code === 404 : code !== 201));
    await check(session, 'create in it', content);
  }
  const steps = {
    create,
    'delete again': deletion(dice, path, identity),
    finalize: finalize([]),
    'add a finalizer': finalize([dice.pick([hold, 'hold', 'a b'])]),
    'patch the spec': mergePatch(path, { spec: { finalizers: [] } }),
    'patch the phase': mergePatch(`${path}/status`, { status: { phase: dice.pick(['Active', 'Terminating']) } }),
    'patch finalize': mergePatch(`${path}/finalize`, { spec: { finalizers: [] } }),
    'delete a system namespace': {
      method: 'DELETE',
      path: `/api/v1/namespaces/${dice.pick(['default', 'kube-system', 'kube-public'])}?dryRun=All`,
    },
  };
  for (const [label, request] of dice.sample(Object.entries(steps), 3)) await check(session, label, request);
  await check(session, 'read', { path });
}
