import { once } from 'node:events';
import { createServer } from 'node:https';
import type { AddressInfo } from 'node:net';
import { json } from 'node:stream/consumers';
import { CertificateAuthority } from '@orrery/certificates';
import { isRecord, type JsonRecord } from '../../run/json-path.ts';
import type { Session } from '../../run/session.ts';
import { metadataSamples } from './leaf-fields.ts';
import { integer, objectOf, TestCrd, text, versionOf } from './test-crd.ts';
import { checkWrite, store, verbs } from './writes.ts';

interface Review {
  readonly apiVersion: string;
  readonly request: {
    readonly uid: string;
    readonly desiredAPIVersion: string;
    readonly objects: readonly { readonly metadata: JsonRecord; readonly spec?: JsonRecord }[];
  };
}

/** What the webhook overwrites in a correct response. */
interface Mistake {
  readonly code?: number;
  readonly review?: JsonRecord;
  readonly response?: JsonRecord;
  readonly object?: JsonRecord;
  readonly metadata?: JsonRecord;
}

const mistakes: readonly Mistake[] = [
  {},
  { code: 500 },
  { code: 404 },
  { code: 201 },
  ...[{ kind: undefined }, { apiVersion: undefined }, { response: undefined }, { response: 'ok' }].map((review) => ({
    review,
  })),
  ...[
    { uid: undefined },
    { uid: 'other' },
    { result: undefined },
    { result: 'Success' },
    { result: { status: 'success' } },
    { result: { status: 'Failure', message: 'size is too large' } },
    { result: { status: 'Success', code: '200' } },
    { convertedObjects: null },
    { convertedObjects: [{}, {}] },
    { convertedObjects: [{}] },
    { convertedObjects: {} },
  ].map((response) => ({ response })),
  ...[
    { apiVersion: 'v1' },
    { apiVersion: undefined },
    { kind: 'Other' },
    { metadata: undefined },
    { spec: null },
    { spec: { size: null, unknown: 1 } },
    { spec: { size: 'many' } },
  ].map((object) => ({ object })),
  ...[...metadataSamples.filter(isRecord), { uid: undefined }].map((metadata) => ({ metadata })),
];

/** v1 has `size` where v2 has `count`. Only dry runs name a mistake, so that stored objects stay readable. */
export async function checkConversion(session: Session): Promise<void> {
  const authority = await CertificateAuthority.create('conversion');
  const { certificate: cert, key } = await authority.issue({ commonName: 'webhook', names: ['127.0.0.1'] });
  const reviews: Review[] = [];
  const server = createServer({ cert, key, keepAliveTimeout: 0 }, async (request, response) => {
    const review = (await json(request)) as Review;
    reviews.push(review);
    const mistake = mistakes[Number(review.request.objects[0]?.spec?.mistake)] ?? {};
    response
      .writeHead(mistake.code ?? 200, { 'content-type': 'application/json' })
      .end(JSON.stringify(responseTo(review, mistake)));
  });
  await once(server.listen(0, '127.0.0.1'), 'listening');
  try {
    const url = `https://127.0.0.1:${(server.address() as AddressInfo).port}/convert`;
    await checkWrites(new TestCrd(session), { url, caBundle: btoa(authority.keyPair.certificate) }, reviews);
  } finally {
    server.close().closeAllConnections();
  }
}

function responseTo({ apiVersion, request }: Review, mistake: Mistake): JsonRecord {
  const convertedObjects = request.objects.map((object) => ({
    ...object,
    apiVersion: request.desiredAPIVersion,
    metadata: { ...object.metadata, ...mistake.metadata },
    spec: object.spec && { mode: object.spec.mode, size: object.spec.count, count: object.spec.size },
    ...mistake.object,
  }));
  const response = { uid: request.uid, result: { status: 'Success' }, convertedObjects, ...mistake.response };
  return { apiVersion, kind: 'ConversionReview', response, ...mistake.review };
}

async function checkWrites(crd: TestCrd, clientConfig: JsonRecord, reviews: readonly Review[]): Promise<void> {
  const { dice } = crd.session;
  const schemaWith = (name: string) =>
    objectOf({
      spec: objectOf({
        [name]: { ...integer, maximum: 3 + dice.integer(5) },
        mistake: integer,
        mode: { ...text, default: dice.pick([undefined, name]) },
      }),
    });
  const webhook = { clientConfig, conversionReviewVersions: dice.pick([['v1'], ['v2', 'v1'], ['v1beta1', 'v1']]) };
  await crd.install([versionOf(schemaWith('size')), versionOf(schemaWith('count'), { name: 'v2', storage: false })], {
    conversion: { strategy: 'Webhook', webhook },
  });
  const stored = await store(crd, 'a', { spec: { count: 1 } }, 'v2');
  crd.session.observe('first review', reviews[0]);
  for (const [version, name] of [
    ['v1', 'size'],
    ['v2', 'count'],
  ] as const) {
    await crd.check(`list ${version}`, { path: crd.path('', version) });
    for (const verb of verbs)
      await checkWrite(crd, stored, { verb, version, fields: { spec: { [name]: dice.integer(8) } } });
  }
  for (const [mistake, change] of mistakes.entries()) {
    const body = crd.object(
      'b',
      { metadata: dice.pick([{}, { labels: { tier: 'a' } }]), spec: { count: dice.integer(3), mistake } },
      'v2',
    );
    await crd.check(JSON.stringify(change), { method: 'POST', path: crd.path('?dryRun=All', 'v2'), body });
  }
}
