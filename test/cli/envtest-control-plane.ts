import { once } from 'node:events';
import { readFileSync, writeFileSync } from 'node:fs';
import { get } from 'node:https';
import { join } from 'node:path';
import { CertificateAuthority, createSigningKey } from '@orrery/certificates';
import { HttpApiClient } from '@orrery/client';
import { SystemTimers } from '@orrery/runtime';
import { freePort } from '@orrery/testing';
import type { Running, User } from '../support/command-user.ts';
import { eventually } from '../support/eventually.ts';

const admin = '--client-certificate=admin.crt --client-key=admin.key';

/** etcd and kube-apiserver from a folder of `orrery envtest`, started as envtest starts them. */
export class EnvtestControlPlane {
  /** The API server, then etcd. */
  servers: Running[] = [];
  etcdUrl = '';
  private port = 0;

  constructor(
    private readonly user: User,
    private readonly folder: string,
  ) {}

  /** `flags` follow envtest's default ones; `environment` has entries of the form `NAME=VALUE`. */
  async start(flags = '', ...environment: string[]): Promise<void> {
    const etcd = await this.startEtcd();
    this.servers = [await this.startApiServer(flags, ...environment), etcd];
  }

  /** Always on the same port and data. */
  async startEtcd(flags = '', ...environment: string[]): Promise<Running> {
    this.etcdUrl ||= `http://127.0.0.1:${await freePort()}`;
    const all = `--listen-client-urls=${this.etcdUrl} --data-dir etcd-data ${flags}`;
    const etcd = this.user.start('env', ...environment, this.program('etcd'), ...all.split(/\s+/));
    await etcd.prints(/service started/);
    return etcd;
  }

  /** On a new port, which `kubectl` and `client` use from then on. */
  async startApiServer(flags = '', ...environment: string[]): Promise<Running> {
    if (this.port === 0) await this.writeCredentials();
    this.port = await freePort();
    const all = `--etcd-servers=${this.etcdUrl} --secure-port ${this.port} --cert-dir=certs --client-ca-file=ca.crt
      --authorization-mode=RBAC --service-cluster-ip-range=10.0.0.0/24 --disable-admission-plugins=ServiceAccount
      --service-account-issuer=https://suite --service-account-signing-key-file=signing.key ${flags}`;
    const server = this.user.start('env', ...environment, this.program('kube-apiserver'), ...all.split(/\s+/));
    // As envtest does: the server gives no other sign.
    await eventually('the API server is ready', async () => server.child.exitCode !== null || (await this.isReady()));
    if (server.child.exitCode !== null) throw new Error((await server.ended).stderr);
    return server;
  }

  /** The caller closes it. */
  client(): HttpApiClient {
    const { ca, cert, key } = this.tlsFiles();
    const access = { certificateAuthority: ca, clientCertificate: cert, clientKey: key };
    return new HttpApiClient({ server: `https://127.0.0.1:${this.port}`, ...access }, new SystemTimers());
  }

  kubectl(line: string, credentials = admin): Promise<string> {
    return this.user.run(
      this.program('kubectl'),
      `--server=https://127.0.0.1:${this.port}`,
      '--certificate-authority=certs/apiserver.crt',
      ...`${credentials} ${line}`.split(' '),
    );
  }

  write(name: string, text: string): void {
    writeFileSync(join(this.user.home, name), text);
  }

  private async isReady(): Promise<boolean> {
    const request = get(`https://127.0.0.1:${this.port}/readyz`, { ...this.tlsFiles(), agent: false });
    const [response] = await once(request, 'response');
    return response.resume().statusCode === 200;
  }

  private tlsFiles(): Record<'ca' | 'cert' | 'key', string> {
    const read = (name: string) => readFileSync(join(this.user.home, name), 'utf8');
    return { ca: read('certs/apiserver.crt'), cert: read('admin.crt'), key: read('admin.key') };
  }

  private program(name: string): string {
    return join(this.user.home, this.folder, name);
  }

  private async writeCredentials(): Promise<void> {
    const authority = await CertificateAuthority.create('suite');
    const { certificate, key } = await authority.issue({ commonName: 'admin', organizations: ['system:masters'] });
    this.write('ca.crt', authority.keyPair.certificate);
    this.write('admin.crt', certificate);
    this.write('admin.key', key);
    this.write('signing.key', await createSigningKey());
  }
}
