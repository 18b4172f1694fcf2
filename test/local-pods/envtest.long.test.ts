/** @needs kubectl, unshare, nsenter, ip, mount, hostname */
import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { afterAll, expect, it } from '@jest/globals';
import { EnvtestControlPlane } from '../cli/envtest-control-plane.ts';
import { User } from '../support/command-user.ts';
import { eventually } from '../support/eventually.ts';

const user = new User();
afterAll(() => user.leave());

const client = `
const read = (name) => require('node:fs').readFileSync('/var/run/secrets/kubernetes.io/serviceaccount/' + name);
const options = { path: '/api', ca: read('ca.crt'), headers: { authorization: 'Bearer ' + read('token') } };
for (const host of [process.env.KUBERNETES_SERVICE_HOST, 'kubernetes.default.svc'])
  require('node:https').get({ ...options, host }, (response) => console.log(host, response.resume().statusCode, process.env.WORD));
`;

it("lets a local binary reach the API despite envtest's certificate, Service CIDR and admission defaults", async () => {
  const plane = new EnvtestControlPlane(user, 'assets');
  plane.write('client.cjs', client);
  const run = [`--run=client='${process.execPath}' client.cjs`, '--run-env=WORD=private', '--run-mode=namespaces'];
  await user.orrery('envtest', 'assets', '--preset=full', ...run);
  expect(readFileSync(join(user.home, 'assets/kube-apiserver'), 'utf8')).not.toContain('WORD');

  await plane.start();
  await eventually(
    'the pod is created',
    async () => !!(await plane.kubectl('run client --image=client --restart=Never')),
  );
  await eventually('it has exited', async () => /Completed|Error/.test(await plane.kubectl('get pod client')));

  const lines = (await plane.kubectl('logs client')).trim().split('\n');
  expect(lines.sort()).toEqual(['10.0.0.1 200 private', 'kubernetes.default.svc 200 private']);
});
