import type { Dice } from '../../run/dice.ts';
import type { JsonRecord } from '../../run/json-path.ts';
import { type MutatedSubject, mutatedSubjects, patchOperations } from './patch-operations.ts';
import type { Stage } from './stage.ts';
import { patchResponse, type Reply, reply } from './webhook-stub.ts';

/** How a reply departs from one that allows the request. */
interface Departure extends Partial<Reply> {
  readonly response?: JsonRecord;
  readonly review?: JsonRecord;
  readonly patch?: unknown;
}

const addLabel = { op: 'add', path: '/metadata/labels/tier', value: 'web' };
const wrongValues = [null, undefined, '', 'true', 1, 1.5, true, [], ['a'], [1], [null], {}, { a: 1 }, { a: 'b' }];
const responseFields = [
  'uid',
  'allowed',
  'Allowed',
  'status',
  'result',
  'patch',
  'patchType',
  'warnings',
  'auditAnnotations',
];
const bodies = [
  '',
  'ok',
  'null',
  '[]',
  '{}',
  'true',
  '"allowed"',
  '<html>Bad Gateway</html>\n',
  '{"response":',
  "{'response': {}}",
  { allowed: true },
  { kind: 'Status', apiVersion: 'v1', status: 'Failure', message: 'no database', code: 500 },
];
const hooks = { v1: {}, v1beta1: { admissionReviewVersions: ['v1beta1'] }, ignored: { failurePolicy: 'Ignore' } };

const handPicked: Departure[] = [
  { patch: 'null' },
  { patch: [{ op: 'add', path: '/metadata/namespace', value: 'default' }] },
  { patch: [{ op: 'add', path: '/spec/tags', value: null }] },
  { response: { warnings: 'w' } },
  { response: { status: 'ok' } },
  { response: { status: { code: '200' } } },
  { response: { auditAnnotations: { a: 1 } } },
  { response: { allowed: 'true' } },
  { response: { patchType: 'JSONPatch', patch: 'W10' } },
];

const departures: ((dice: Dice) => Departure)[] = [
  (dice) => ({ response: { [dice.pick(responseFields)]: dice.pick(wrongValues) } }),
  (dice) => ({ patch: [addLabel], response: { [dice.pick(responseFields)]: dice.pick(wrongValues) } }),
  (dice) => ({ response: { allowed: dice.chance(0.1), status: status(dice) } }),
  (dice) => ({
    response: {
      allowed: dice.chance(0.3),
      status: {
        ...status(dice),
        [dice.pick(['code', 'message', 'reason', 'details', 'metadata', 'extra'])]: dice.pick(wrongValues),
      },
    },
  }),
  (dice) => ({ review: { [dice.pick(['apiVersion', 'kind', 'response', 'request'])]: dice.pick(wrongValues) } }),
  (dice) => ({
    review: {
      apiVersion: dice.pick([undefined, 'v1', 'admission.k8s.io/v1', 'admission.k8s.io/v1beta1', 'admission.k8s.io']),
      kind: dice.pick([undefined, 'AdmissionReview', 'AdmissionReview', 'AdmissionResponse']),
    },
  }),
  (dice) => ({
    patch: dice.pick([
      '[]',
      '{}',
      '""',
      ' ',
      "[{'op': 'add'}]",
      '[{"op"',
      [null],
      [{}],
      ['add'],
      [[addLabel]],
      addLabel,
      JSON.stringify(JSON.stringify([addLabel])),
    ]),
  }),
  (dice) => ({
    patch: [addLabel],
    response: dice.pick<JsonRecord>([
      { patch: [addLabel] },
      { patch: JSON.stringify([addLabel]) },
      { patch: "b'W10='" },
      { patch: 'W1\n0=\n' },
      { patch: [91, 93] },
      { patchType: 'jsonpatch' },
      { patchType: 'MergePatch' },
      { allowed: false },
    ]),
  }),
  (dice) => ({
    code: dice.pick([
      200, 200, 201, 204, 207, 400, 401, 403, 404, 405, 406, 409, 410, 413, 415, 422, 429, 500, 502, 503, 504,
    ]),
    contentType: dice.pick([undefined, 'text/plain', '']),
    ...(dice.chance(0.7) && { body: dice.pick(bodies) }),
  }),
  (dice) => ({
    contentType: dice.pick([
      undefined,
      '',
      'text/plain; charset=utf-8',
      'text/html',
      'application/json; charset=UTF-8',
      'application/yaml',
    ]),
    ...(dice.chance(0.6) && { body: dice.pick(bodies) }),
  }),
];

/** Good and malformed responses, to each kind of webhook. */
export async function sendResponses(stage: Stage, isFirst: boolean): Promise<void> {
  const { dice, subjects } = stage;
  await subjects.defineWidgets();
  for (const phase of ['mutating', 'validating'] as const) {
    const named = Object.entries(hooks).map(([name, fields]) => [`${phase}-${name}`, fields] as const);
    for (const [name] of named) for (const subject of mutatedSubjects) await subjects.store(subject, name);
    await stage.addWebhooks(phase, Object.fromEntries(named));
  }
  for (const departure of isFirst ? handPicked : []) {
    respondWith(stage, departure);
    await stage.check(JSON.stringify(departure), subjects.dryRun('create', 'widget', 'mutating-v1'));
  }
  for (let index = 0; index < 220; index += 1) {
    const patches = dice.chance(0.45);
    const subject: MutatedSubject = patches ? dice.pick(mutatedSubjects) : 'configMap';
    const departure = patches ? { patch: patchOperations(dice, subject) } : dice.pick(departures)(dice);
    const hook = `${patches || dice.chance(0.6) ? 'mutating' : 'validating'}-${dice.pick(['v1', ...Object.keys(hooks)])}`;
    const verb = dice.chance(0.6) ? 'create' : dice.pick(['patch', 'patch', 'apply', 'apply', 'delete'] as const);
    respondWith(stage, departure);
    await stage.check(`${hook} ${verb} ${subject} ${JSON.stringify(departure)}`, subjects.dryRun(verb, subject, hook));
  }
}

function respondWith({ stub }: Stage, { response, review, patch, ...http }: Departure): void {
  stub.respond = (received) => {
    const { body } = reply(received, { ...(patch !== undefined && patchResponse(patch)), ...response });
    return { body: { ...body, ...review }, ...http };
  };
}

function status(dice: Dice): JsonRecord {
  const causes = [{ field: 'data.colour', reason: 'FieldValueInvalid', message: 'too red' }];
  return {
    code: dice.pick([undefined, 0, 200, 302, 400, 401, 403, 404, 409, 422, 429, 500, 503]),
    message: dice.pick([undefined, '', 'no owner', 'zu groß\nund zu rot']),
    reason: dice.pick([
      undefined,
      undefined,
      'Forbidden',
      'Invalid',
      'NotFound',
      'Conflict',
      'AlreadyExists',
      'an owner is required',
    ]),
    status: dice.pick([undefined, undefined, 'Failure', 'Success', 'Denied']),
    details: dice.pick([
      undefined,
      undefined,
      {},
      { name: 'a', kind: 'ConfigMap', causes },
      { retryAfterSeconds: 1, hint: 'later' },
    ]),
  };
}
