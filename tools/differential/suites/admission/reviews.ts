import { patchTypes } from '../../run/api-connection.ts';
import type { JsonRecord } from '../../run/json-path.ts';
import type { CheckedRequest } from '../../run/session.ts';
import { anyRequest, type Stage } from './stage.ts';
import { allSubjects, type Subject } from './subjects.ts';
import { subresourceRequests } from './subresource-requests.ts';
import { type Review, reply } from './webhook-stub.ts';

type Send = (label: string, request: CheckedRequest) => Promise<unknown>;

const queries = ['', 'fieldManager=editor', 'fieldValidation=Strict', 'fieldValidation=Ignore&fieldManager=a'];
const deletions = [
  undefined,
  {},
  { gracePeriodSeconds: 0 },
  { propagationPolicy: 'Foreground' },
  { orphanDependents: true },
];
const identities: Record<string, string>[] = [
  {},
  {},
  { 'impersonate-uid': '17' },
  { 'impersonate-extra-example.org%2fteam': 'shop' },
];
const maskGenerated = (text: string) =>
  text.replace(/generated-\w{5}/g, 'generated-?').replace(/"token":"[^"]+"/, '"token":"?"');

/** What webhooks receive during the life of objects. */
export async function observeReviews(stage: Stage, isFirst: boolean): Promise<void> {
  const { dice, session, subjects } = stage;
  await subjects.defineWidgets();
  for (const phase of ['mutating', 'validating'] as const) {
    const converted = [
      { ...anyRequest, apiGroups: ['autoscaling', subjects.group], apiVersions: ['v2'] },
      { ...anyRequest, apiGroups: ['', 'apps', 'scheduling.k8s.io'] },
    ];
    await stage.addWebhooks(phase, {
      [phase]: {
        objectSelector: {},
        matchConditions: [stage.ownRequests],
        rules: dice.pick([[anyRequest], converted]),
        admissionReviewVersions: dice.pick([['v1'], ['v1beta1', 'v1'], ['v2', 'v1']]),
        sideEffects: dice.pick(['None', 'NoneOnDryRun']),
      },
    });
  }
  const send: Send = async (label, request) => {
    // The last review of each: upstream admits again when its cache was behind.
    const reviews: Record<string, Review> = {};
    stage.stub.respond = (review, hook) => {
      reviews[hook] = review;
      return reply(review);
    };
    const { body } = await stage.check(label, { ...request, headers: dice.pick(identities), mask: maskGenerated });
    session.observe(`${label}: reviews`, JSON.parse(maskGenerated(JSON.stringify(reviews))));
    return body;
  };
  for (const subject of isFirst ? allSubjects : dice.sample(allSubjects, 3))
    await sendWrites(stage, subject, (label, request) => send(`${subject} ${label}`, request));
  await send('token', {
    method: 'POST',
    path: `/api/v1/namespaces/${session.namespace}/serviceaccounts/default/token`,
    body: { spec: { audiences: ['shop'], expirationSeconds: 600 } },
  });
}

async function sendWrites({ dice, subjects, session }: Stage, subject: Subject, send: Send): Promise<void> {
  const [collection, path] = [subjects.collection(subject), subjects.path(subject, 'a')];
  const write = (method: string, to: string, body: unknown) => ({ method, path: `${to}?${dice.pick(queries)}`, body });
  const unnamed = subjects.object(subject, 'a', { name: undefined, generateName: 'generated-' });
  await send('generateName', { method: 'POST', path: `${collection}?dryRun=All`, body: unnamed });
  await send('apply to create', subjects.dryRun('apply', subject, 'a'));
  const created = (await send('create', write('POST', collection, subjects.object(subject, 'a')))) as JsonRecord;
  const omitted = dice.pick([
    {},
    { uid: undefined, creationTimestamp: undefined, generation: undefined, managedFields: undefined },
  ]);
  const metadata = { ...(created.metadata as JsonRecord), ...omitted, annotations: { note: 'put' } };
  await send('update', write('PUT', path, { ...created, metadata }));
  const [contentType, patch] = dice.pick<[string, unknown]>([
    [patchTypes.merge, { metadata: { labels: { tier: 'web' } } }],
    [patchTypes.merge, { metadata: { labels: { tier: 'not valid' } } }],
    [patchTypes.strategic, {}],
    [patchTypes.json, [{ op: 'remove', path: '/metadata/annotations' }]],
  ]);
  await send('patch', { ...write('PATCH', path, patch), contentType });
  await send('apply', subjects.dryRun('apply', subject, 'a'));
  for (const [label, request] of subresourceRequests(subjects, subject, 'a')) await send(label, request);
  await send('absent', subjects.dryRun(dice.pick(['patch', 'delete']), subject, 'absent'));
  await send('delete collection', {
    method: 'DELETE',
    path: `${collection}?dryRun=All&labelSelector=${session.namespace}`,
  });
  await send('delete', { method: 'DELETE', path, body: dice.pick(deletions) });
}
