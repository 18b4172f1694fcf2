import { mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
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

it('does not fall back to another cluster where the named kubeconfig is missing', () => {
  expect(() => findCluster(undefined, { ...pod, KUBECONFIG: join(folder, 'none') }, folder)).toThrow(
    'there is no kubeconfig',
  );
});
