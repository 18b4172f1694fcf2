import { writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { setTimeout as sleep } from 'node:timers/promises';
import { type ApiObject, resourceType, Secret, ServiceAccount } from '@orrery/api/objects';
import { HttpApiClient } from '@orrery/client';
import type { Manifest } from '@orrery/operator';
import { forEachBounded, SystemTimers } from '@orrery/runtime';
import { Server } from '../cluster/child-process.ts';
import { freePorts } from '../cluster/free-ports.ts';
import { processorSeconds, proportionalMegabytes } from '../cluster/process-tree.ts';
import { UpstreamControlPlane, until } from '../upstream/upstream-control-plane.ts';

interface Token extends ApiObject {
  spec: { value: string };
  status?: { value?: string };
}

const Token = resourceType<Token>('bench.example.org', 'v1', 'tokens', { kind: 'Token', namespaced: true });
const reconcileLimitMs = 900_000;

export interface OperatorRun {
  /** Takes the port for metrics as its last argument. */
  readonly command: readonly string[];
  readonly manifests: readonly Manifest[];
  readonly objects: number;
  readonly unrelatedMegabytes: number;
  readonly failsOver: boolean;
}

export interface OperatorCost {
  /** From its start until its queue is empty. */
  readonly seconds: number;
  readonly requests: number;
  readonly cpuSeconds: number;
  readonly megabytes: number;
  /** From `kill -9` of the leader until a standby has reconciled a change. */
  readonly failoverSeconds: number | undefined;
}

/** Runs one operator with its ServiceAccount on a new API server of upstream. */
export async function measureOperator(folder: string, run: OperatorRun): Promise<OperatorCost> {
  await using plane = await UpstreamControlPlane.start(folder);
  const api = new HttpApiClient(plane.access, new SystemTimers());
  using _ = { [Symbol.dispose]: () => api.close() };
  await fill(api, run);
  const kubeconfig = await accountKubeconfig(api, plane, folder);
  const [port = 0, standbyPort = 0] = await freePorts(2);
  const start = (at: number) => new Server('env', [`KUBECONFIG=${kubeconfig}`, ...run.command, String(at)]).silence();

  const begin = performance.now();
  await using leader = start(port);
  const metrics = await metricsWhenIdle(port, run.objects);
  const processId = leader.child.pid ?? 0;
  const cost = {
    seconds: (performance.now() - begin) / 1000,
    requests: sumOf(metrics, 'rest_client_requests_total'),
    cpuSeconds: processorSeconds(processId),
    megabytes: proportionalMegabytes(processId),
  };
  const undone = (await api.list(Token)).items.filter(({ spec, status }) => status?.value !== spec.value);
  if (undone.length > 0) throw new Error(`${undone.length} objects were not reconciled`);
  if (!run.failsOver) return { ...cost, failoverSeconds: undefined };

  await using _standby = start(standbyPort);
  await until(async () => (await metricsAt(standbyPort)) !== '', 'the standby');
  const killedAt = performance.now();
  leader.child.kill('SIGKILL');
  const key = { namespace: 'default', name: nameOf(Math.floor(run.objects / 2)) };
  await api.patch(Token, key, { type: 'merge', body: { spec: { value: 'changed' } } });
  await until(async () => (await api.get(Token, key))?.status?.value === 'changed', 'the new leader');
  return { ...cost, failoverSeconds: (performance.now() - killedAt) / 1000 };
}

function nameOf(index: number): string {
  return `token-${String(index).padStart(6, '0')}`;
}

async function fill(api: HttpApiClient, { manifests, objects, unrelatedMegabytes }: OperatorRun): Promise<void> {
  for (const { type, object } of manifests) await api.create(type, object);
  await until(async () => (await api.list(Token)).items.length === 0, 'the CRD');
  const data = { filler: Buffer.alloc(1e6, 'x').toString('base64') };
  for (let index = 0; index < unrelatedMegabytes; index++)
    await api.create(Secret, { metadata: { namespace: 'default', name: `unrelated-${index}` }, data });
  const names = Array.from({ length: objects }, (_, index) => nameOf(index));
  await forEachBounded(names, 16, async (name) => {
    await api.create(Token, { metadata: { namespace: 'default', name }, spec: { value: name } });
  });
}

async function accountKubeconfig(
  api: HttpApiClient,
  { access }: UpstreamControlPlane,
  folder: string,
): Promise<string> {
  const request = { apiVersion: 'authentication.k8s.io/v1', kind: 'TokenRequest', spec: {} };
  const key = { namespace: 'tokens', name: 'tokens' };
  const { status } = await api.createSubresource<ServiceAccount, { status: { token: string } }>(
    ServiceAccount,
    key,
    'token',
    request,
  );
  const config = {
    'current-context': 'bench',
    contexts: [{ name: 'bench', context: { cluster: 'bench', user: 'bench' } }],
    clusters: [
      {
        name: 'bench',
        cluster: { server: access.server, 'certificate-authority-data': btoa(access.certificateAuthority ?? '') },
      },
    ],
    users: [{ name: 'bench', user: { token: status.token } }],
  };
  const path = join(folder, 'account');
  writeFileSync(path, JSON.stringify({ apiVersion: 'v1', kind: 'Config', ...config }), { mode: 0o600 });
  return path;
}

/** Both SDKs have these metrics. Idle means that no reconcile has ended between two looks, and none waits. */
async function metricsWhenIdle(port: number, objects: number): Promise<string> {
  let before = 0;
  for (const end = performance.now() + reconcileLimitMs; performance.now() < end; await sleep(500)) {
    const metrics = await metricsAt(port).catch(() => '');
    const runs = sumOf(metrics, 'controller_runtime_reconcile_total');
    if (runs >= objects && runs === before && sumOf(metrics, 'workqueue_depth') === 0) return metrics;
    before = runs;
  }
  throw new Error(`the operator has made ${before} reconciles in ${reconcileLimitMs / 1000} s, and is not idle`);
}

async function metricsAt(port: number): Promise<string> {
  return (await fetch(`http://127.0.0.1:${port}/metrics`)).text();
}

function sumOf(metrics: string, name: string): number {
  const lines = metrics.split('\n').filter((line) => line.startsWith(`${name}{`));
  return lines.reduce((sum, line) => sum + Number(line.slice(line.lastIndexOf(' '))), 0);
}
