import { mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { delimiter, join } from 'node:path';
import { afterAll, expect, it } from '@jest/globals';
import { findCluster } from './find-cluster.driver.ts';

const folder = mkdtempSync(join(tmpdir(), 'orrery-test-account-'));
const pod = { KUBERNETES_SERVICE_HOST: '::1', KUBERNETES_SERVICE_PORT: '6443' };
writeFileSync(join(folder, 'ca.crt'), 'authority');
writeFileSync(join(folder, 'token'), 'first');
afterAll(() => rmSync(folder, { recursive: true }));

it("takes a pod's service account, with each new token", async () => {
  const access = findCluster(undefined, pod, folder);
  expect(access).toMatchObject({ inPod: true, server: 'https://[::1]:6443', certificateAuthority: 'authority' });
  expect(await access.currentToken?.()).toBe('first');
  writeFileSync(join(folder, 'token'), 'second\n');
  expect(await access.currentToken?.()).toBe('second');
});

it('merges the files of KUBECONFIG, of which the first to define a name counts', () => {
  const files = {
    context: 'current-context: a\ncontexts: [{name: a, context: {cluster: c, user: u}}]',
    cluster: 'current-context: b\nclusters: [{name: c, cluster: {server: "https://first.test"}}]',
    user: 'clusters: [{name: c, cluster: {server: "https://second.test"}}]\nusers: [{name: u, user: {as: viewer}}]',
  };
  for (const [name, text] of Object.entries(files)) writeFileSync(join(folder, name), text);
  const KUBECONFIG = ['none', ...Object.keys(files)].map((name) => join(folder, name)).join(delimiter);
  expect(findCluster(undefined, { KUBECONFIG }, folder)).toMatchObject({
    server: 'https://first.test',
    impersonate: { user: 'viewer' },
  });
});

it('does not fall back to another cluster where the named kubeconfig is missing', () => {
  expect(() => findCluster(undefined, { ...pod, KUBECONFIG: join(folder, 'none') }, folder)).toThrow(
    'there is no kubeconfig',
  );
});
