import { once } from 'node:events';
import { createServer } from 'node:https';
import type { AddressInfo } from 'node:net';
import { json } from 'node:stream/consumers';
import { CertificateAuthority } from '@orrery/certificates';
import type { JsonRecord } from '../../run/json-path.ts';
import type { CrdShape } from './crd-shape.ts';

interface Review {
  readonly request: { uid: string; desiredAPIVersion: string; objects: { apiVersion: string; spec?: JsonRecord }[] };
}

export type Converter = Awaited<ReturnType<typeof startConverter>>;

/** A conversion webhook. At `/swaps`, v2 has `a` where the other versions have `b`. It fails for the groups in `down`. */
export async function startConverter() {
  const authority = await CertificateAuthority.create('conversion');
  const { certificate: cert, key } = await authority.issue({ commonName: 'webhook', names: ['127.0.0.1'] });
  const down = new Set<string>();
  const server = createServer({ cert, key, keepAliveTimeout: 0 }, async (incoming, outgoing) => {
    const { request, ...type } = (await json(incoming).catch(() => ({}))) as Partial<Review>;
    if (!request) return;
    const { uid, desiredAPIVersion: apiVersion, objects } = request;
    const convertedObjects = objects.map((object) => {
      const { spec } = object;
      const swaps = incoming.url?.startsWith('/swaps') && object.apiVersion.endsWith('2') !== apiVersion.endsWith('2');
      return { ...object, apiVersion, ...(swaps && spec && { spec: { ...spec, a: spec.b, b: spec.a } }) };
    });
    const fails = incoming.url?.startsWith('/fails') || down.has(apiVersion.split('/')[0] ?? '');
    const result = fails ? { status: 'Failure', message: 'down' } : { status: 'Success' };
    outgoing
      .setHeader('content-type', 'application/json')
      .end(JSON.stringify({ ...type, response: { uid, result, convertedObjects } }));
  });
  await once(server.listen(0, '127.0.0.1'), 'listening');
  return {
    down,
    conversionOf({ conversion }: CrdShape) {
      if (conversion === 'none') return { strategy: 'None', webhook: null };
      const url = `https://127.0.0.1:${(server.address() as AddressInfo).port}/${conversion}`;
      const clientConfig = { url, caBundle: btoa(authority.keyPair.certificate) };
      return { strategy: 'Webhook', webhook: { conversionReviewVersions: ['v1'], clientConfig } };
    },
    close: () => server.close().closeAllConnections(),
  };
}
