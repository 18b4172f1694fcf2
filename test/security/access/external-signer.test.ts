import { generateKeyPairSync, sign } from 'node:crypto';
import { mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { promisify } from 'node:util';
import { Server, ServerCredentials } from '@grpc/grpc-js';
import { afterAll, beforeAll, expect, it } from '@jest/globals';
import { TokenSigner } from '@orrery/certificates';
import { signerv1 } from '@orrery/proto/etcd';
import { HttpsCluster } from '../../support/https-cluster.ts';
import { exchange } from '../../support/https-exchange.ts';

const folder = mkdtempSync(join(tmpdir(), 'signer-'));
const server = new Server();
const newKey = (id: string, isExcluded = false) => ({
  id,
  isExcluded,
  ...generateKeyPairSync('ec', { namedCurve: 'P-256' }),
});
/** The first one signs. */
let keys = [newKey('first')];
let cluster: HttpsCluster;

function signed(claims: string) {
  const [{ id, privateKey }] = keys as [ReturnType<typeof newKey>];
  const header = Buffer.from(JSON.stringify({ alg: 'ES256', kid: id, typ: 'JWT' })).toString('base64url');
  const signature = sign('sha256', Buffer.from(`${header}.${claims}`), { key: privateKey, dsaEncoding: 'ieee-p1363' });
  return { header, signature: signature.toString('base64url') };
}

beforeAll(async () => {
  const socket = join(folder, 'socket');
  const published = () =>
    keys.map(({ id, publicKey, isExcluded }) => ({
      keyId: id,
      key: publicKey.export({ type: 'spki', format: 'der' }),
      excludeFromOidcDiscovery: isExcluded,
    }));
  server.addService(signerv1.ExternalJWTSignerService, {
    metadata: (_, done) => done(null, { maxTokenExpirationSeconds: 7200 }),
    fetchKeys: (_, done) => done(null, { keys: published(), refreshHintSeconds: 3600 }),
    sign: ({ request }, done) => done(null, signed(request.claims)),
  } satisfies signerv1.ExternalJWTSignerServer);
  await promisify(server.bindAsync.bind(server))(`unix:${socket}`, ServerCredentials.createInsecure());
  cluster = await HttpsCluster.start({ settings: { apiserver: { serviceAccountSigningEndpoint: socket } } });
  await post('/api/v1/namespaces/default/serviceaccounts', { metadata: { name: 'robot' } });
});
afterAll(async () => {
  await cluster.stop();
  server.forceShutdown();
  rmSync(folder, { recursive: true });
});

const post = async (path: string, body: object) =>
  (await exchange(cluster, path, { method: 'POST', body: JSON.stringify(body) })).body;
const requestToken = () =>
  post('/api/v1/namespaces/default/serviceaccounts/robot/token', { spec: { expirationSeconds: 86_400 } });
const isValid = async (token: string) =>
  (await post('/apis/authentication.k8s.io/v1/tokenreviews', { spec: { token } })).status.authenticated === true;

it("an external signer's keys replace the cluster's own, and rotate", async () => {
  keys = [newKey('second'), newKey('legacy', true)];
  const { spec, status } = await requestToken();
  const [, claims = ''] = status.token.split('.');
  expect(spec.expirationSeconds).toBe(7200);
  expect(await isValid(status.token)).toBe(true);
  expect((await exchange(cluster, '/openid/v1/jwks')).text.match(/"kid":"\w+"/g)).toEqual(['"kid":"second"']);
  const ofLocalKey = new TokenSigner(cluster.certificates.serviceAccountKey).sign(
    JSON.parse(Buffer.from(claims, 'base64url').toString()),
  );
  expect(await isValid(ofLocalKey)).toBe(false);

  keys = [newKey('third')];
  const { header, signature } = signed(claims);
  expect([await isValid(`${header}.${claims}.${signature}`), await isValid(status.token)]).toEqual([true, false]);
});

it('a key that the signer does not publish signs no token', async () => {
  keys = [newKey('hidden', true)];
  expect(await requestToken()).toMatchObject({ code: 500, message: expect.stringContaining('does not publish') });
});
