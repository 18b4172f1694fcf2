import { createPublicKey } from 'node:crypto';
import { mkdirSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { setTimeout as sleep } from 'node:timers/promises';
import { Node } from '@orrery/api/objects';
import { CertificateAuthority, createSigningKey } from '@orrery/certificates';
import { type ClusterAccess, HttpApiClient } from '@orrery/client';
import { kubeconfig } from '@orrery/cluster';
import { SystemTimers } from '@orrery/runtime';
import { Server } from '../cluster/child-process.ts';
import { freePorts } from '../cluster/free-ports.ts';

const startLimitMs = 120_000;

/** Command-line flags, without their dashes. */
export type Flags = Readonly<Record<string, string>>;

type Credentials = Awaited<ReturnType<typeof credentials>>;

/** Upstream's binaries from PATH, on loopback. */
export class UpstreamControlPlane implements AsyncDisposable {
  readonly access: ClusterAccess;
  readonly files: Credentials['files'];
  etcdUrl = '';
  private readonly servers: Server[] = [];

  private constructor({ access, files }: Credentials) {
    this.access = access;
    this.files = files;
  }

  /** Starts etcd and kube-apiserver, and resolves when requests are served. */
  static async start(folder: string, apiServerFlags: Flags = {}): Promise<UpstreamControlPlane> {
    mkdirSync(folder, { recursive: true });
    const [port = 0, etcdPort, etcdPeerPort] = await freePorts(3);
    const plane = new UpstreamControlPlane(await credentials(folder, `https://127.0.0.1:${port}`));
    const { files } = plane;
    const etcd = `http://127.0.0.1:${etcdPort}`;
    const etcdPeer = `http://127.0.0.1:${etcdPeerPort}`;
    plane.etcdUrl = etcd;
    plane.run('etcd', {
      'data-dir': join(folder, 'etcd'),
      'listen-client-urls': etcd,
      'advertise-client-urls': etcd,
      'listen-peer-urls': etcdPeer,
      'initial-advertise-peer-urls': etcdPeer,
      'initial-cluster': `default=${etcdPeer}`,
      'log-level': 'fatal',
    });
    plane.run('kube-apiserver', {
      'etcd-servers': etcd,
      'bind-address': '127.0.0.1',
      // Stored in the endpoints of the Service `kubernetes`, which refuse loopback; nobody goes there.
      'advertise-address': '192.0.2.1',
      'secure-port': String(port),
      'service-cluster-ip-range': '10.96.0.0/16',
      'client-ca-file': files.authority,
      'tls-cert-file': files.serverCertificate,
      'tls-private-key-file': files.serverKey,
      'service-account-issuer': 'https://kubernetes.default.svc',
      'service-account-key-file': files.verifyingKey,
      'service-account-signing-key-file': files.signingKey,
      'authorization-mode': 'RBAC',
      // On Debian's etcd 3.4 such watches end at once, and clients then only poll.
      'feature-gates': 'WatchList=false',
      ...apiServerFlags,
    });
    try {
      await plane.untilServing();
      return plane;
    } catch (error) {
      await plane[Symbol.asyncDispose]();
      throw error;
    }
  }

  /** Starts kube-controller-manager and kube-scheduler. */
  async startControllers(controllerManagerFlags: Flags = {}): Promise<void> {
    const { files } = this;
    const [managerPort = 0, schedulerPort = 0] = await freePorts(2);
    // By default the clients hold themselves to 20 and 50 requests a second, which would be all that is measured.
    const unthrottled = { 'kube-api-qps': '5000', 'kube-api-burst': '5000' };
    const shared = { kubeconfig: files.kubeconfig, 'bind-address': '127.0.0.1', ...unthrottled };
    this.run('kube-controller-manager', {
      ...shared,
      'secure-port': String(managerPort),
      'service-account-private-key-file': files.signingKey,
      'root-ca-file': files.authority,
      'use-service-account-credentials': 'true',
      ...controllerManagerFlags,
    });
    this.run('kube-scheduler', { ...shared, 'secure-port': String(schedulerPort) });
  }

  /** Kills the API server, and starts it again. */
  async restartApiServer(): Promise<void> {
    const at = this.servers.findIndex(({ child }) => child.spawnfile === 'kube-apiserver');
    const server = this.servers[at] as Server;
    server.child.kill('SIGKILL');
    await server[Symbol.asyncDispose]();
    this.servers[at] = new Server('kube-apiserver', server.child.spawnargs.slice(1)).silence();
  }

  /** Stops all binaries, and starts them again after `meanwhile`. The controllers wait for the API server, since they would exit without it. */
  async restart(meanwhile?: () => Promise<void>): Promise<void> {
    await this[Symbol.asyncDispose]();
    await meanwhile?.();
    for (const { child } of this.servers.splice(0)) {
      this.servers.push(new Server(child.spawnfile, child.spawnargs.slice(1)).silence());
      if (child.spawnfile === 'kube-apiserver') await this.untilServing();
    }
  }

  private async untilServing(): Promise<void> {
    const api = new HttpApiClient(this.access, new SystemTimers());
    await until(async () => Boolean(await api.list(Node, {}))).finally(() => api.close());
  }

  /** Starts a binary that stops with the control plane. */
  run(binary: string, flags: Flags): void {
    this.servers.push(startBinary(binary, flags));
  }

  /** Process IDs by binary. */
  get processes(): Record<string, number> {
    return Object.fromEntries(this.servers.flatMap(({ child }) => (child.pid ? [[child.spawnfile, child.pid]] : [])));
  }

  get processIds(): number[] {
    return this.servers.flatMap(({ child }) => child.pid ?? []);
  }

  async [Symbol.asyncDispose](): Promise<void> {
    // The API server goes before its storage, so that nothing waits for an answer.
    for (const server of this.servers.toReversed()) await server[Symbol.asyncDispose]();
  }
}

/** Starts a binary from PATH, and discards its output. */
export function startBinary(binary: string, flags: Flags): Server {
  const args = Object.entries(flags).map(([name, value]) => `--${name}=${value}`);
  return new Server(binary, args).silence();
}

async function credentials(folder: string, server: string) {
  const authority = await CertificateAuthority.create('bench');
  const serving = await authority.issue({
    commonName: 'kube-apiserver',
    names: ['127.0.0.1', 'localhost', '10.96.0.1'],
  });
  const admin = await authority.issue({ commonName: 'kubernetes-admin', organizations: ['system:masters'] });
  const write = (name: string, text: string): string => {
    const path = join(folder, name);
    writeFileSync(path, text, { mode: 0o600 });
    return path;
  };
  const certificateAuthority = authority.keyPair.certificate;
  const { certificate, key } = admin;
  const access: ClusterAccess = { server, certificateAuthority, clientCertificate: certificate, clientKey: key };
  const signingKey = await createSigningKey();
  const files = {
    authority: write('ca.crt', certificateAuthority),
    serverCertificate: write('server.crt', serving.certificate),
    serverKey: write('server.key', serving.key),
    signingKey: write('service-accounts.key', signingKey),
    verifyingKey: write(
      'service-accounts.pub',
      createPublicKey(signingKey).export({ type: 'spki', format: 'pem' }).toString(),
    ),
    kubeconfig: write(
      'kubeconfig',
      kubeconfig({ cluster: 'upstream', server, certificateAuthority, user: 'admin', certificate, key }),
    ),
  };
  return { access, files };
}

/** Programs that we did not write tell us nothing: ask until they answer. */
export async function until(condition: () => Promise<boolean>, what = "upstream's control plane"): Promise<void> {
  const end = performance.now() + startLimitMs;
  for (;;) {
    const [result] = await Promise.allSettled([condition()]);
    if (result.status === 'fulfilled' && result.value) return;
    const cause = result.status === 'rejected' ? result.reason : undefined;
    if (performance.now() > end) throw new Error(`${what} is not ready after ${startLimitMs / 1000} s`, { cause });
    await sleep(100);
  }
}
