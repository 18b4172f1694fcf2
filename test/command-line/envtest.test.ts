import { readdirSync, readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { afterAll, beforeAll, describe, expect, it, jest } from '@jest/globals';
import { CertificateAuthority, createSigningKey } from '@orrery/orrery';
import { freePort } from '@orrery/testing';
import { type Running, User } from './user.ts';

jest.setTimeout(60_000);

describe("envtest's programs", () => {
  const user = new User();
  const folder = "it's $(here)";
  const program = (name: string): string => join(user.home, folder, name);
  const write = (name: string, text: string): void => writeFileSync(join(user.home, name), text);
  const admin = '--client-certificate=admin.crt --client-key=admin.key';
  let port: number;
  let servers: Running[];
  const kubectl = (line: string, who = admin) =>
    user.run(
      program('kubectl'),
      `--server=https://127.0.0.1:${port}`,
      '--certificate-authority=certs/apiserver.crt',
      ...`${who} ${line}`.split(' '),
    );

  beforeAll(async () => {
    const authority = await CertificateAuthority.create('suite');
    const { certificate, key } = await authority.issue({ commonName: 'admin', organizations: ['system:masters'] });
    write('ca.crt', authority.keyPair.certificate);
    write('admin.crt', certificate);
    write('admin.key', key);
    write('signing.key', await createSigningKey());
    write('audit.yaml', 'apiVersion: audit.k8s.io/v1\nkind: Policy\nrules: [{ level: Metadata, users: [admin] }]');
    await user.orrery('envtest', folder);
    port = await freePort();
    const url = `http://127.0.0.1:${await freePort()}`;
    const etcd = user.start(program('etcd'), `--listen-client-urls=${url}`, '--data-dir', 'etcd-data');
    await etcd.prints(/service started/);
    const flags = `--etcd-servers=${url} --secure-port ${port} --cert-dir=certs --client-ca-file=ca.crt --profiling
      --authorization-mode=RBAC --service-cluster-ip-range=10.0.0.0/24 --audit-policy-file=audit.yaml --audit-log-path=audit.log
      --service-account-issuer=https://suite --service-account-signing-key-file=signing.key`;
    const server = user.start(program('kube-apiserver'), ...flags.split(/\s+/));
    servers = [server, etcd];
    await server.prints(/--profiling is ignored/);
    // As envtest does: the program gives no other sign.
    while (!(await kubectl('get --raw /readyz').catch(() => false))) expect(server.child.exitCode).toBeNull();
  });
  afterAll(() => user.leave());

  it('roll a Deployment out, and write it into the audit log', async () => {
    await kubectl('create deployment web --image=web --replicas=2');
    expect(await kubectl('rollout status deployment/web')).toContain('successfully rolled out');
    expect(readFileSync(join(user.home, 'audit.log'), 'utf8')).toContain('"resource":"deployments"');
  });

  it('take the range of Services, and can be reached from orrery list', async () => {
    const [{ kubeconfig }] = JSON.parse(await user.orrery('list', '--json'));
    expect(await user.run('kubectl', '--kubeconfig', kubeconfig, 'get', 'service', 'kubernetes')).toContain('10.0.0.1');
  });

  it('issue tokens that are held to their roles', async () => {
    await kubectl('create serviceaccount robot');
    const token = (await kubectl('create token robot')).trim();
    expect(Buffer.from(token.split('.')[1] ?? '', 'base64url').toString()).toContain('"iss":"https://suite"');
    await expect(kubectl('get pods', `--token=${token}`)).rejects.toThrow('default:robot" cannot list');
  });

  it('do not replace real programs', async () => {
    write('etcd', 'real');
    await expect(user.orrery('envtest', '.')).rejects.toThrow('etcd is another program');
  });

  it('end on SIGTERM and leave no folder of their own', async () => {
    for (const server of servers) expect(await server.stop()).toMatchObject({ exitCode: 0 });
    expect(readdirSync(user.home).join()).not.toContain('orrery-tmp');
  });
});
