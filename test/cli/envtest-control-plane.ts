import { writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { CertificateAuthority, createSigningKey } from '@orrery/certificates';
import { freePort } from '@orrery/testing';
import type { Running, User } from '../support/command-user.ts';

const admin = '--client-certificate=admin.crt --client-key=admin.key';

/** etcd and kube-apiserver from a folder of `orrery envtest`, started as envtest starts them. */
export class EnvtestControlPlane {
  /** The API server, then etcd. */
  servers: Running[] = [];
  private port = 0;

  constructor(
    private readonly user: User,
    private readonly folder: string,
  ) {}

  /** `flags` follow envtest's default ones; `environment` has entries of the form `NAME=VALUE`. */
  async start(flags = '', ...environment: string[]): Promise<void> {
    await this.writeCredentials();
    this.port = await freePort();
    const url = `http://127.0.0.1:${await freePort()}`;
    const etcd = this.user.start(this.program('etcd'), `--listen-client-urls=${url}`, '--data-dir', 'etcd-data');
    await etcd.prints(/service started/);
    const all = `--etcd-servers=${url} --secure-port ${this.port} --cert-dir=certs --client-ca-file=ca.crt
      --authorization-mode=RBAC --service-cluster-ip-range=10.0.0.0/24 --disable-admission-plugins=ServiceAccount
      --service-account-issuer=https://suite --service-account-signing-key-file=signing.key ${flags}`;
    const server = this.user.start('env', ...environment, this.program('kube-apiserver'), ...all.split(/\s+/));
    this.servers = [server, etcd];
    // As envtest does: the server gives no other sign.
    while (!(await this.kubectl('get --raw /readyz').catch(() => false))) {
      if (server.child.exitCode !== null) throw new Error((await server.ended).stderr);
    }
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
