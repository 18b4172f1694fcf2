import { once } from 'node:events';
import { appendFileSync, mkdirSync, readdirSync, readFileSync, renameSync } from 'node:fs';
import { createServer } from 'node:http';
import type { AddressInfo } from 'node:net';
import { join } from 'node:path';
import { buffer } from 'node:stream/consumers';
import { setTimeout as sleep } from 'node:timers/promises';
import { Pod } from '@orrery/api/objects';
import { HttpApiClient } from '@orrery/client';
import { SystemTimers } from '@orrery/runtime';
import { OrreryCluster } from './cluster/orrery-cluster.ts';
import { processorSeconds, proportionalMegabytes } from './cluster/process-tree.ts';
import type { Bench, Benchmark, Figure } from './report/figure.ts';

const containers = 10;
const linesPerContainer = 100_000;
const mark = 'GET /api/orders/';
const timeoutMs = 120_000;

export const logCollector: Benchmark = {
  name: 'log-collector',
  about: 'lines of ten containers, one in five JSON, shipped to a bulk endpoint that only counts them',
  async run({ folder, progress }: Bench): Promise<Figure[]> {
    await using sink = await bulkSink();
    const options = [
      '--processes',
      '--node-processes',
      'separate',
      '--containers',
      'simulated',
      '--log-elasticsearch',
      sink.url,
    ];
    await using cluster = await OrreryCluster.up(join(folder, 'logs'), options);
    const podFolder = await createPod(cluster);
    const staged = writeLogs(join(folder, 'staged'));
    const collector = cluster.processId('log-collector-node-1');
    const idleMb = proportionalMegabytes(collector);
    const cpuBefore = processorSeconds(collector);
    const lines = containers * linesPerContainer;
    progress(`shipping ${lines} lines`);
    for (const name of readdirSync(staged)) renameSync(join(staged, name), join(podFolder, name));
    let peakMb = idleMb;
    for (const deadline = performance.now() + timeoutMs; sink.counted.lines < lines; await sleep(100)) {
      if (performance.now() > deadline) throw new Error(`only ${sink.counted.lines} of ${lines} lines arrived`);
      peakMb = Math.max(peakMb, proportionalMegabytes(collector));
    }
    const seconds = (sink.counted.lastAt - sink.counted.firstAt) / 1000;
    const perCpuSecond = lines / (processorSeconds(collector) - cpuBefore);
    const peakRssMb = Number(/^VmHWM:\s+(\d+)/m.exec(readFileSync(`/proc/${collector}/status`, 'utf8'))?.[1]) / 976.6;
    return [
      { name: 'log collector: lines per second of CPU', value: perCpuSecond, unit: '/s' },
      { name: 'log collector: lines per second', value: lines / seconds, unit: '/s' },
      {
        name: 'log collector: peak memory (PSS)',
        value: peakMb,
        unit: 'MB',
        note: `idle ${Math.round(idleMb)} MB; peak RSS ${Math.round(peakRssMb)} MB`,
      },
    ];
  },
};

/** Resolves with its log directory. Its container never starts, so the directory is the benchmark's. */
async function createPod(cluster: OrreryCluster): Promise<string> {
  const api = new HttpApiClient(cluster.access, new SystemTimers());
  try {
    const labels = { 'app.kubernetes.io/name': 'orders', 'app.kubernetes.io/version': '1.4.2', tier: 'backend' };
    const annotations = { 'simulation.orrery.dev/app.start-after': '1h' };
    const spec = { nodeName: 'node-1', containers: [{ name: 'app', image: 'orders' }] };
    const { metadata } = await api.create(Pod, {
      metadata: { namespace: 'default', name: 'orders', labels, annotations },
      spec,
    });
    const logs = join(cluster.folder, 'nodes/node-1/logs', `default_orders_${metadata.uid}`);
    mkdirSync(logs, { recursive: true });
    return logs;
  } finally {
    api.close();
  }
}

function writeLogs(folder: string): string {
  for (let container = 0; container < containers; container += 1) {
    const lines = Array.from({ length: linesPerContainer }, (_, at) => {
      const text =
        at % 5 === 0
          ? JSON.stringify({
              level: 'info',
              message: `${mark}${at}`,
              status: 200,
              duration_ms: at % 97,
              user: `user-${at % 1000}`,
            })
          : `10.244.0.${at % 250} - - "${mark}${at} HTTP/1.1" 200 ${at % 9000} "-" "Mozilla/5.0 (X11; Linux x86_64)"`;
      return `${new Date(1.8e12 + at).toISOString().slice(0, -1)}123456Z stdout F ${text}\n`;
    });
    mkdirSync(join(folder, `load-${container}`), { recursive: true });
    appendFileSync(join(folder, `load-${container}/0.log`), lines.join(''));
  }
  return folder;
}

/** Counts the documents of the pod, and responds as Elasticsearch does when all were created. */
async function bulkSink() {
  const counted = { lines: 0, firstAt: 0, lastAt: 0 };
  const server = createServer(async (request, response) => {
    const body = await buffer(request).catch(() => Buffer.alloc(0));
    const documents = occurrences(body, '\n') >> 1;
    const own = occurrences(body, '"pod_name"');
    counted.lines += own;
    if (own > 0) counted.lastAt = performance.now();
    counted.firstAt ||= counted.lastAt;
    response.end(`{"errors":false,"items":[${Array(documents).fill('{"create":{"status":201}}').join()}]}`);
  });
  await once(server.listen(0, '127.0.0.1'), 'listening');
  const url = `http://127.0.0.1:${(server.address() as AddressInfo).port}`;
  return { url, counted, [Symbol.asyncDispose]: () => server[Symbol.asyncDispose]() };
}

function occurrences(body: Buffer, text: string): number {
  const needle = Buffer.from(text);
  let count = 0;
  for (let at = body.indexOf(needle); at >= 0; at = body.indexOf(needle, at + 1)) count += 1;
  return count;
}
