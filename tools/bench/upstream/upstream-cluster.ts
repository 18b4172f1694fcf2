import { spawnSync } from 'node:child_process';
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

const programs = ['etcd', 'kube-apiserver', 'kube-controller-manager', 'kube-scheduler', 'kwok'] as const;
const startLimitMs = 120_000;

/** The programs of upstream's control plane that are not on PATH. */
export function missingPrograms(): string[] {
  return programs.filter((program) => spawnSync(program, ['--version'], { stdio: 'ignore' }).error !== undefined);
}

/** Upstream's control plane on etcd, and kwok's simulated nodes. */
export class UpstreamCluster implements AsyncDisposable {
  readonly access: ClusterAccess;
  readonly #servers: readonly Server[];

  private constructor(access: ClusterAccess, servers: readonly Server[]) {
    this.access = access;
    this.#servers = servers;
  }

  /** Resolves when all nodes are Ready. */
  static async up(folder: string, nodes: number): Promise<UpstreamCluster> {
    mkdirSync(folder, { recursive: true });
    const servers: Server[] = [];
    const start = (program: (typeof programs)[number], args: Readonly<Record<string, string>>): void => {
      const flags = Object.entries(args).map(([name, value]) => `--${name}=${value}`);
      servers.push(new Server(program, flags).silence());
    };
    const [port = 0, etcdPort, etcdPeerPort, managerPort = 0, schedulerPort = 0] = await freePorts(5);
    const { access, files } = await credentials(folder, `https://127.0.0.1:${port}`);
    const etcd = `http://127.0.0.1:${etcdPort}`;
    const etcdPeer = `http://127.0.0.1:${etcdPeerPort}`;
    start('etcd', {
      'data-dir': join(folder, 'etcd'),
      'listen-client-urls': etcd,
      'advertise-client-urls': etcd,
      'listen-peer-urls': etcdPeer,
      'initial-advertise-peer-urls': etcdPeer,
      'initial-cluster': `default=${etcdPeer}`,
      'log-level': 'fatal',
    });
    start('kube-apiserver', {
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
    });
    const cluster = new UpstreamCluster(access, servers);
    const api = new HttpApiClient(access, new SystemTimers());
    try {
      const end = performance.now() + startLimitMs;
      await until(end, async () => (await api.list(Node, {})).items.length === 0);
      // By default the clients hold themselves to 20 and 50 requests a second, which would be all that is measured.
      const unthrottled = { 'kube-api-qps': '5000', 'kube-api-burst': '5000' };
      const shared = { kubeconfig: files.kubeconfig, 'bind-address': '127.0.0.1', ...unthrottled };
      start('kube-controller-manager', {
        ...shared,
        'secure-port': String(managerPort),
        'service-account-private-key-file': files.signingKey,
        'root-ca-file': files.authority,
        'use-service-account-credentials': 'true',
      });
      start('kube-scheduler', { ...shared, 'secure-port': String(schedulerPort) });
      start('kwok', {
        kubeconfig: files.kubeconfig,
        'manage-all-nodes': 'true',
        'node-lease-duration-seconds': '40',
        config: join(import.meta.dirname, 'kwok-stages.yaml'),
      });
      for (let index = 0; index < nodes; index++) await api.create(Node, simulatedNode(`node-${index + 1}`));
      await until(end, async () => (await api.list(Node, {})).items.every(isReady));
      return cluster;
    } catch (error) {
      await cluster[Symbol.asyncDispose]();
      throw error;
    } finally {
      api.close();
    }
  }

  get processIds(): number[] {
    return this.#servers.flatMap(({ child }) => child.pid ?? []);
  }

  async [Symbol.asyncDispose](): Promise<void> {
    // The API server goes before its storage, so that nothing waits for an answer.
    for (const server of this.#servers.toReversed()) await server[Symbol.asyncDispose]();
  }
}

async function credentials(folder: string, server: string) {
  const authority = await CertificateAuthority.create('bench');
  const serving = await authority.issue({ commonName: 'kube-apiserver', names: ['127.0.0.1', 'localhost'] });
  const admin = await authority.issue({ commonName: 'admin', organizations: ['system:masters'] });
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

function simulatedNode(name: string) {
  const capacity = { cpu: '32', memory: '256Gi', pods: '110' };
  const labels = { 'kubernetes.io/hostname': name, 'kubernetes.io/os': 'linux' };
  return {
    metadata: { name, labels, annotations: { 'kwok.x-k8s.io/node': 'fake' } },
    spec: {},
    status: { capacity, allocatable: capacity },
  };
}

function isReady({ status }: Node): boolean {
  return status?.conditions?.some((condition) => condition.type === 'Ready' && condition.status === 'True') ?? false;
}

/** Programs that we did not write tell us nothing: ask until they answer. */
async function until(end: number, condition: () => Promise<boolean>): Promise<void> {
  for (;;) {
    const holds = await condition().catch(() => false);
    if (holds) return;
    if (performance.now() > end)
      throw new Error(`upstream's control plane is not ready after ${startLimitMs / 1000} s`);
    await sleep(100);
  }
}
