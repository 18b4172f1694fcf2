import { join } from 'node:path';
import { afterEach, beforeEach, expect, it } from '@jest/globals';
import { createSigningKey } from '@orrery/certificates';
import { freePort } from '@orrery/testing';
import { orreryScript, User } from '../../support/command-user.ts';
import { LoopbackServers, type RecordingProxy } from './loopback-servers.ts';

let user: User;
let servers: LoopbackServers;
let proxy: RecordingProxy;
let variables: string[];

beforeEach(async () => {
  user = new User();
  servers = await LoopbackServers.create();
  proxy = await servers.proxy();
  const names = ['https_proxy', 'http_proxy', 'HTTPS_PROXY', 'HTTP_PROXY'];
  variables = [...names.map((name) => `${name}=${proxy.url}`), 'NODE_USE_ENV_PROXY=1'];
});
afterEach(async () => {
  await user.leave();
  servers.close();
});

it("envtest's kube-apiserver reaches its etcd without the environment's proxy [needs kubectl]", async () => {
  await user.orrery('envtest', '.');
  const start = (name: string, ...flags: string[]) => user.start('env', ...variables, join(user.home, name), ...flags);
  const [url, port] = [`http://127.0.0.1:${await freePort()}`, await freePort()];
  await start('etcd', `--listen-client-urls=${url}`, '--data-dir=etcd-data').prints(/service started/);
  const key = `--service-account-signing-key-file=${servers.file('signing.key', await createSigningKey())}`;
  const ca = `--client-ca-file=${servers.file('ca.crt', servers.ca)}`;
  const server = start('kube-apiserver', `--etcd-servers=${url}`, `--secure-port=${port}`, '--cert-dir=certs', key, ca);
  const cluster = { server: `https://127.0.0.1:${port}`, 'insecure-skip-tls-verify': true };
  const admin = await servers.authority.issue({ commonName: 'admin', organizations: ['system:masters'] });
  const login = { 'client-certificate-data': btoa(admin.certificate), 'client-key-data': btoa(admin.key) };
  const kubeconfig = servers.kubeconfig(cluster, login);
  while (!(await user.run('kubectl', '--kubeconfig', kubeconfig, 'get', '--raw', '/readyz').catch(() => false)))
    expect([server.child.exitCode, proxy.requests]).toEqual([null, []]);
  expect(proxy.requests).toEqual([]);
});

it("orrery up, status and down do not use the environment's proxy", async () => {
  const orrery = (...args: string[]) => user.run('env', ...variables, orreryScript, ...args);
  await orrery('up', '--bus=memory', '--containers=simulated', '--port=0');
  expect(await orrery('status')).toContain('apiserver');
  await orrery('down');
  expect(proxy.requests).toEqual([]);
});
