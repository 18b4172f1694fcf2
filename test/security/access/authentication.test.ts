import { once } from 'node:events';
import { connect } from 'node:http2';
import { text } from 'node:stream/consumers';
import { afterAll, beforeAll, describe, expect, it } from '@jest/globals';
import { HttpsCluster } from '../../support/https-cluster.ts';
import { exchange } from '../../support/https-exchange.ts';

const whoAmI = '/apis/authentication.k8s.io/v1/selfsubjectreviews';
const review = '{"apiVersion":"authentication.k8s.io/v1","kind":"SelfSubjectReview"}';

/** The ways to authenticate that a cluster is given, over its real HTTPS port. */
describe('a client', () => {
  let cluster: HttpsCluster;
  beforeAll(async () => {
    const authentication = {
      tokenFile: { path: 'tokens.csv', content: 'file-token,jane,7,"developers,testers"' },
      bootstrapTokens: true,
    };
    cluster = await HttpsCluster.start({ settings: { apiserver: { authentication } } });
  });
  afterAll(() => cluster.stop());

  const userOf = async (token?: string) => {
    const headers: Record<string, string> = token === undefined ? {} : { Authorization: `Bearer ${token}` };
    const { status, body } = await exchange(cluster, whoAmI, { method: 'POST', body: review, headers, as: 'nobody' });
    return status === 201 ? body.status.userInfo : status;
  };

  it('is known by a token of the token file', async () => {
    expect(await userOf('file-token')).toEqual({
      username: 'jane',
      uid: '7',
      groups: ['developers', 'testers', 'system:authenticated'],
    });
    expect(await userOf('other')).toBe(401);
  });

  it.each([
    ['no credentials', {}, 'ok', true],
    ['an invalid token', { authorization: 'Bearer other' }, expect.stringContaining('Unauthorized'), true],
    ['a valid token', { authorization: 'Bearer file-token' }, 'ok', false],
  ])(
    'with %s gets its response over HTTP/2, and keeps the connection only if it is known',
    async (_, headers, body, isClosed) => {
      const session = connect(`https://127.0.0.1:${cluster.port}`, { ca: cluster.certificates.authority.certificate });
      const closed = once(session, 'close');
      expect(await text(session.request({ ':path': '/livez', ...headers }))).toEqual(body);
      if (!isClosed) {
        expect(await text(session.request({ ':path': '/livez', ...headers }))).toEqual(body);
        session.close();
      }
      await closed;
    },
  );

  it('is known by its certificate, and by which one', async () => {
    const { body } = await exchange(cluster, whoAmI, { method: 'POST', body: review });
    expect(body.status.userInfo).toMatchObject({
      groups: ['system:masters', 'system:authenticated'],
      extra: { 'authentication.kubernetes.io/credential-id': [expect.stringMatching(/^X509SHA256=/)] },
    });
  });

  it('is a new node with a bootstrap token that kubectl has made [needs kubectl]', async () => {
    const data = { 'token-id': 'abcdef', 'token-secret': '0123456789abcdef', 'usage-bootstrap-authentication': 'true' };
    const literals = Object.entries(data).map(([key, value]) => `--from-literal=${key}=${value}`);
    const type = '--type=bootstrap.kubernetes.io/token';
    await cluster.kubectlOk(
      ['-n kube-system create secret generic bootstrap-token-abcdef', type, ...literals].join(' '),
    );
    expect(await userOf('abcdef.0123456789abcdef')).toEqual({
      username: 'system:bootstrap:abcdef',
      groups: ['system:bootstrappers', 'system:authenticated'],
    });
  });

  it('is a service account with a token that kubectl has asked for [needs kubectl]', async () => {
    await cluster.kubectlOk('create serviceaccount builder');
    const token = (await cluster.kubectlOk('create token builder')).trim();
    expect(await userOf(token)).toMatchObject({ username: 'system:serviceaccount:default:builder' });
    const spec = { token };
    const body = JSON.stringify({ apiVersion: 'authentication.k8s.io/v1', kind: 'TokenReview', spec });
    const path = '/apis/authentication.k8s.io/v1/tokenreviews';
    expect((await exchange(cluster, path, { method: 'POST', body })).body.status).toMatchObject({
      authenticated: true,
      user: { username: 'system:serviceaccount:default:builder' },
    });
    await cluster.kubectlOk('delete serviceaccount builder');
    expect(await userOf(token)).toBe(401);
  });
});
