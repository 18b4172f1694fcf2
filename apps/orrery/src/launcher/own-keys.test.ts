import { verify } from 'node:crypto';
import { expect, it } from '@jest/globals';
import { createSigningKey, TokenSigner } from '@orrery/certificates';
import { withOwnKeys } from './own-keys.ts';

const pem = (body: string) => `-----BEGIN CERTIFICATE-----\n${body}\n-----END CERTIFICATE-----\n`;
const [oldCa, newCa] = [pem('old'), pem('new')];
const claims = { iss: 'kubernetes/serviceaccount', sub: 'system:serviceaccount:default:robot' };

it('gives Secrets and ConfigMaps the new token and CA, except the CA of another certificate', async () => {
  const [oldKey, serviceAccountKey] = await Promise.all([createSigningKey(), createSigningKey()]);
  const oldToken = new TokenSigner(oldKey).sign(claims);
  const kubeconfig = (ca: string, token: string) => `certificate-authority-data: ${btoa(ca)}\ntoken: ${token}`;
  const objects = Object.entries({
    'configmaps/default/kube-root-ca.crt': { data: { 'ca.crt': oldCa } },
    'secrets/default/token': {
      type: 'kubernetes.io/service-account-token',
      data: { token: btoa(oldToken), 'ca.crt': btoa(oldCa) },
    },
    'secrets/default/kubeconfig': { data: { config: btoa(kubeconfig(oldCa, oldToken)), binary: btoa('\xff\0') } },
    'secrets/default/tls': { data: { 'ca.crt': btoa(oldCa), 'tls.crt': btoa(pem('leaf')) } },
  }).map(([key, object]) => ({
    key: `/registry/core/${key}`,
    value: Buffer.from(JSON.stringify({ metadata: {}, ...object })),
    modRevision: 0,
  }));

  const copy = withOwnKeys({ timeMs: 0, nodes: [], objects }, { certificateAuthority: newCa, serviceAccountKey });

  const [rootCa, secret, stored, tls] = copy.objects.map(({ value }) => JSON.parse(Buffer.from(value).toString()).data);
  const token = atob(secret.token);
  const [header = '', payload = '', signature = ''] = token.split('.');
  const key = { key: serviceAccountKey, dsaEncoding: 'ieee-p1363' } as const;
  expect(verify('sha256', Buffer.from(`${header}.${payload}`), key, Buffer.from(signature, 'base64url'))).toBe(true);
  expect(payload).toBe(oldToken.split('.')[1]);
  expect([rootCa['ca.crt'], atob(secret['ca.crt']), atob(tls['ca.crt'])]).toEqual([newCa, newCa, oldCa]);
  expect(stored).toEqual({ config: btoa(kubeconfig(newCa, token)), binary: btoa('\xff\0') });
});
