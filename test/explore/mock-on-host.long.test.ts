/** @needs linux, kubectl, unshare, nsenter, ip, mount, hostname */
import { once } from 'node:events';
import { cpSync, mkdirSync, writeFileSync } from 'node:fs';
import { createServer } from 'node:http';
import type { AddressInfo } from 'node:net';
import { join } from 'node:path';
import { afterAll, expect, it } from '@jest/globals';
import { findProgram } from '@orrery/runtime';
import { Explorer } from './explorer.ts';

const user = new Explorer();
const mock = createServer((_, response) => response.end());
afterAll(() => {
  mock.close();
  return user.leave();
});

const manifests = `apiVersion: apps/v1
kind: Deployment
metadata: {name: manager, namespace: default}
spec:
  selector: {matchLabels: {app: manager}}
  template: {metadata: {labels: {app: manager}}, spec: {containers: [{name: manager, image: controller}]}}
---
apiVersion: rbac.authorization.k8s.io/v1
kind: ClusterRoleBinding
metadata: {name: manager}
roleRef: {apiGroup: rbac.authorization.k8s.io, kind: ClusterRole, name: cluster-admin}
subjects: [{kind: ServiceAccount, name: default, namespace: default}]
`;

const operatorFor = (port: number) => `#!${process.execPath}
const kubectl = (line) => require('node:child_process').spawn(${JSON.stringify(findProgram('kubectl'))}, line.split(' '));
const reconcile = () => require('node:http').get('http://127.0.0.1:${port}', () => kubectl('create configmap done'))
  .on('error', ({ message }) => {
    console.error(JSON.stringify({ level: 'error', msg: 'Reconciler error', error: message }));
    setTimeout(reconcile, 50);
  });
kubectl('get notes --watch -o name').stdout.once('data', reconcile);
`;

it('runs an operator on the host if it needs a mock on loopback, and its pod was not asked for', async () => {
  await once(mock.listen(0, '127.0.0.1'), 'listening');
  const { port } = mock.address() as AddressInfo;
  mkdirSync(join(user.home, 'config/default'), { recursive: true });
  for (const directory of ['default', 'crd/bases'])
    cpSync(join(user.home, 'crd.yaml'), join(user.home, 'config', directory, 'crd.yaml'));
  writeFileSync(join(user.home, 'config/default/manager.yaml'), manifests);
  writeFileSync(join(user.home, 'manager.cjs'), operatorFor(port), { mode: 0o755 });

  const steps = [
    { name: 'create', apply: 'note.yaml' },
    { name: 'delete', delete: 'note.yaml' },
  ];
  const { stderr } = await user.report({ manifests: [], steps }, '--jobs=3', '--only=lost-pod', '--', './manager.cjs');
  expect(stderr).toContain(`in its pod the operator cannot connect to 127.0.0.1:${port}`);
  expect(stderr).toContain('1 ConfigMap');
}, 300_000);
