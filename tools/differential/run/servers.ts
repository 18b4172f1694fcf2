import { spawnSync } from 'node:child_process';
import { mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import type { ClusterAccess } from '@orrery/client';
import { startCluster } from '@orrery/testing';
import { freePorts } from '../../bench/cluster/free-ports.ts';
import { UpstreamControlPlane } from '../../bench/upstream/upstream-control-plane.ts';
import { etcdStore, orreryStore, type RawStore } from './raw-store.ts';
import { comparedVersion, type Suite } from './suite.ts';

/** An API server without controllers. */
export interface RunningServer {
  readonly access: ClusterAccess;
  readonly store: RawStore;
  /** As after a crash. It need not be ready yet. */
  restart(): Promise<void>;
  stop(): Promise<void>;
}

/** Such as `1.34.3`. Throws unless upstream's binaries of the compared version are on PATH. */
export function upstreamVersion(): string {
  const printed = (binary: string) => spawnSync(binary, ['--version'], { encoding: 'utf8' }).stdout ?? '';
  const version = /v(\d+\.\d+\.\d+)/.exec(printed('kube-apiserver'))?.[1];
  if (!version?.startsWith(`${comparedVersion}.`))
    throw new Error(`kube-apiserver ${comparedVersion} must be on PATH; found ${version ?? 'none'}`);
  if (printed('etcd') === '') throw new Error('etcd must be on PATH');
  return version;
}

export async function startUpstream({ upstreamFlags }: Suite): Promise<RunningServer> {
  const directory = mkdtempSync(join(tmpdir(), 'orrery-differential-'));
  const plane = await UpstreamControlPlane.start(directory, {
    'service-cluster-ip-range': '10.96.0.0/12',
    'allow-privileged': 'true',
    'authorization-mode': 'Node,RBAC',
    'enable-admission-plugins': 'NodeRestriction',
    // It rejects the usual gate, which is locked on from 1.38.
    ...(comparedVersion >= '1.38' && { 'feature-gates': '' }),
    ...upstreamFlags,
  });
  return {
    access: plane.access,
    store: etcdStore(plane.etcdUrl),
    restart: () => plane.restartApiServer(),
    async stop() {
      await plane[Symbol.asyncDispose]();
      rmSync(directory, { recursive: true });
    },
  };
}

export async function startOrrery({ apiServerSettings = {} }: Suite): Promise<RunningServer> {
  const [apiPort = 0] = await freePorts(1);
  const cluster = await startCluster({
    version: comparedVersion,
    services: ['storage', 'apiserver'],
    nodes: 0,
    time: 'real',
    https: { apiPort },
    settings: { apiserver: apiServerSettings },
  });
  const { authority, admin } = cluster.certificates;
  const access = {
    server: `https://127.0.0.1:${cluster.apiPort}`,
    certificateAuthority: authority.certificate,
    clientCertificate: admin.certificate,
    clientKey: admin.key,
  };
  return {
    access,
    store: orreryStore(await cluster.connect('store')),
    restart: () => cluster.crash('apiserver-1').then(() => cluster.start('apiserver-1')),
    stop: () => cluster.close(),
  };
}
