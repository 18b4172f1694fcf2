import { spawnSync } from 'node:child_process';
import { createPublicKey } from 'node:crypto';
import { mkdtempSync, writeFileSync } from 'node:fs';
import { get } from 'node:https';
import { join } from 'node:path';
import { setTimeout as sleep } from 'node:timers/promises';
import { ConfigMap } from '@orrery/api/objects';
import { CertificateAuthority, createSigningKey } from '@orrery/certificates';
import { type ClusterAccess, HttpApiClient } from '@orrery/client';
import { SystemTimers } from '@orrery/runtime';
import { freePort } from '@orrery/testing';
import { checkout } from '../../pack/user-project.ts';
import { runProgram, Server } from '../cluster/child-process.ts';
import { commandOf } from '../cluster/orrery-cluster.ts';
import { processTree } from '../cluster/process-tree.ts';
import { type Cost, cpuSecondsOf, megabytesOf, untilIdle } from '../compare/cost.ts';
import { type Bench, type Figure, ratioFigure } from '../report/figure.ts';
import { standingTargets } from '../report/standing-targets.ts';
import { median } from '../report/statistics.ts';

const runs = 3;
const atOnce = 8;
const startLimitMs = 300_000;
/** envtest's own. */
const pollIntervalMs = 100;

/** envtest's two servers, after the first write. */
export interface Envtest {
  readonly access: ClusterAccess;
  /** Both executables and their descendants, whichever of them serves the API. */
  readonly processIds: readonly number[];
  readonly start: Cost;
}

/** Clusters started as envtest starts them, from upstream's programs and from ours. No test runner's time is in these figures. */
export async function envtestFigures(bench: Bench): Promise<Figure[]> {
  const upstream = await startFigures("upstream's kube-apiserver and etcd", '', bench);
  const ours = await startFigures('orrery envtest', await writeAssets(checkout, bench.folder), bench);
  const { name } = standingTargets.envtestStart;
  return [...upstream, ...ours, { ...ratioFigure(name, ours[0], upstream[0]), ...standingTargets.envtestStart }];
}

/** The first is that of one cluster alone. */
async function startFigures(whose: string, assets: string, bench: Bench): Promise<[Figure, ...Figure[]]> {
  const { folder, progress } = bench;
  const name = `envtest's way, ${whose}`;
  const missing = ['kube-apiserver', 'etcd'].filter((program) => spawnSync(join(assets, program), ['--version']).error);
  if (missing.length > 0) return [{ name, value: undefined, unit: 'ms', note: `not on PATH: ${missing.join(', ')}` }];
  progress(name);
  const alone: number[] = [];
  for (let run = 0; run < runs; run++) alone.push(await timeToFirstWrite(assets, folder));
  const crowd = Array.from({ length: atOnce }, () => timeToFirstWrite(assets, folder));
  // All have stopped their servers before a failure ends the run.
  await Promise.allSettled(crowd);
  return [
    { name: `${name}: each cluster`, value: median(alone), unit: 'ms' },
    { name: `${name}: slowest of ${atOnce} side by side`, value: Math.max(...(await Promise.all(crowd))), unit: 'ms' },
  ];
}

/** Returns the directory for `KUBEBUILDER_ASSETS`. */
export async function writeAssets(build: string, folder: string): Promise<string> {
  const assets = join(folder, 'assets');
  await runProgram(process.execPath, [commandOf(build), 'envtest', assets]);
  return assets;
}

function timeToFirstWrite(assets: string, parent: string): Promise<number> {
  return withEnvtest(assets, parent, async ({ start }) => start.seconds * 1000);
}

/** Starts etcd and then the API server from the folder `assets`, or from PATH, with envtest's flags, and stops them after `use`. */
export async function withEnvtest<T>(
  assets: string,
  parent: string,
  use: (envtest: Envtest) => Promise<T>,
): Promise<T> {
  const folder = mkdtempSync(join(parent, 'envtest-'));
  const [port, etcdPort, peerPort] = await Promise.all([freePort(), freePort(), freePort()]);
  const [server, etcdUrl] = [`https://127.0.0.1:${port}`, `http://127.0.0.1:${etcdPort}`];
  const credentials = await writeCredentials(folder);
  const start = (program: string, flags: object): Server =>
    new Server(
      join(assets, program),
      Object.entries(flags).map(([name, value]) => `--${name}=${value}`),
    ).silence();

  const begun = performance.now();
  await using etcd = start('etcd', {
    'data-dir': join(folder, 'etcd'),
    'listen-client-urls': etcdUrl,
    'advertise-client-urls': etcdUrl,
    'listen-peer-urls': `http://127.0.0.1:${peerPort}`,
    'unsafe-no-fsync': true,
  });
  await until(etcd, async () => (await fetch(`${etcdUrl}/health`)).ok);
  await using apiServer = start('kube-apiserver', {
    'etcd-servers': etcdUrl,
    'bind-address': '127.0.0.1',
    // Only stored, never dialled. Without it upstream does not start on a machine that has no default route.
    'advertise-address': '192.0.2.1',
    'secure-port': port,
    'cert-dir': folder,
    'client-ca-file': join(folder, 'ca.crt'),
    'authorization-mode': 'RBAC',
    'disable-admission-plugins': 'ServiceAccount',
    'service-cluster-ip-range': '10.0.0.0/24',
    'service-account-issuer': server,
    'service-account-key-file': join(folder, 'signing.pub'),
    'service-account-signing-key-file': join(folder, 'signing.key'),
  });
  await until(apiServer, () => isHealthy(server, credentials.certificateAuthority));
  const access = { server, ...credentials };
  const api = new HttpApiClient(access, new SystemTimers());
  const metadata = { namespace: 'default', name: 'first' };
  await until(apiServer, () => api.create(ConfigMap, { metadata })).finally(() => api.close());
  const seconds = (performance.now() - begun) / 1000;
  const processIds = [etcd, apiServer].flatMap(({ child }) => processTree(Number(child.pid)));
  const cost = { seconds, cpuSeconds: cpuSecondsOf(processIds), megabytes: megabytesOf(processIds) };
  // A suite outlasts the start. Stopped sooner, the servers would never write their code caches.
  await untilIdle(processIds);
  return await use({ access, processIds, start: cost });
}

async function writeCredentials(folder: string) {
  const authority = await CertificateAuthority.create('bench');
  const serving = await authority.issue({ commonName: 'localhost', names: ['127.0.0.1'] });
  const admin = await authority.issue({ commonName: 'admin', organizations: ['system:masters'] });
  const certificateAuthority = authority.keyPair.certificate;
  const signingKey = await createSigningKey();
  const files = {
    'ca.crt': certificateAuthority,
    'apiserver.crt': serving.certificate,
    'apiserver.key': serving.key,
    'signing.key': signingKey,
    'signing.pub': createPublicKey(signingKey).export({ type: 'spki', format: 'pem' }),
  };
  for (const [name, text] of Object.entries(files)) writeFileSync(join(folder, name), text);
  return { certificateAuthority, clientCertificate: admin.certificate, clientKey: admin.key };
}

function isHealthy(server: string, ca: string): Promise<boolean> {
  return new Promise((resolve, reject) => {
    get(`${server}/healthz`, { ca }, (response) => resolve(response.resume().statusCode === 200)).on('error', reject);
  });
}

async function until({ child }: Server, attempt: () => Promise<unknown>): Promise<void> {
  const end = performance.now() + startLimitMs;
  while (!(await attempt().catch(() => false))) {
    if (child.exitCode !== null || performance.now() > end) throw new Error(`${child.spawnfile} did not become ready`);
    await sleep(pollIntervalMs);
  }
}
