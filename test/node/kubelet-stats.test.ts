import { execFile } from 'node:child_process';
import { mkdtemp, rm, writeFile } from 'node:fs/promises';
import { request } from 'node:https';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { promisify } from 'node:util';
import { afterAll, beforeAll, describe, expect, it } from '@jest/globals';
import type { TestCluster } from '@orrery/testing';
import { kubectlPath } from '../support/kubectl-versions.ts';
import { MetricsServer } from './metrics-server.ts';
import { NodePods, startNode } from './node-pods.fixture.ts';

const proxy = '/api/v1/nodes/node-1/proxy';
const mebibyte = 1024 * 1024;

/** What monitoring programs read from each node, in upstream's words. Through the API server, as `kubectl get --raw` does. */
describe('a node tells what its pods use [ordered]', () => {
  let cluster: TestCluster;

  beforeAll(async () => {
    cluster = await startNode({ https: true });
    const pods = new NodePods(cluster);
    const resources = { limits: { cpu: '500m', memory: '64Mi' } };
    const readinessProbe = { httpGet: { path: '/', port: 80 }, periodSeconds: 10 };
    const annotations = {
      'simulation.orrery.dev/web.disk-bytes': '5000',
      'simulation.orrery.dev/web.memory-bytes': String(20 * mebibyte),
    };
    await pods.create('busy', { resources, readinessProbe }, {}, annotations);
    await pods.create('done', { command: ['true'] }, { restartPolicy: 'Never' });
    await pods.create(
      'greedy',
      { resources },
      { restartPolicy: 'Never' },
      { 'simulation.orrery.dev/web.memory-bytes': String(65 * mebibyte) },
    );
    await cluster.time.advance('100s');
  });
  afterAll(() => cluster.close());

  const get = (path: string): Promise<string> =>
    new Promise((resolve, reject) => {
      const { admin, authority } = cluster.certificates;
      const tls = { ca: authority.certificate, cert: admin.certificate, key: admin.key, agent: false as const };
      request({ ...tls, host: '127.0.0.1', ...(cluster.apiPort && { port: cluster.apiPort }), path }, (response) => {
        let text = '';
        response.on('data', (part) => {
          text += String(part);
        });
        response.on('end', () => resolve(text));
      })
        .on('error', reject)
        .end();
    });

  /** The value of one series, whatever its time is. */
  const valueIn = (text: string, series: string): number => {
    const line = text.split('\n').find((candidate) => candidate.startsWith(`${series} `));
    return Number(line?.slice(series.length + 1).split(' ')[0]);
  };

  it('and kills a simulated container that uses more than its limit', async () => {
    const { status } = await new NodePods(cluster).existing('greedy');
    expect(status.containerStatuses?.[0]?.state?.terminated).toMatchObject({ reason: 'OOMKilled', exitCode: 137 });
  });

  it('to metrics-server', async () => {
    const text = await get(`${proxy}/metrics/resource`);
    const web = '{container="web",pod="busy",namespace="default"}';
    expect(valueIn(text, `container_cpu_usage_seconds_total${web}`)).toBeCloseTo(1, 1);
    expect(valueIn(text, `container_memory_working_set_bytes${web}`)).toBe(20 * mebibyte);
    expect(valueIn(text, 'pod_memory_working_set_bytes{pod="busy",namespace="default"}')).toBe(20 * mebibyte);
    expect(valueIn(text, 'node_cpu_usage_seconds_total')).toBeGreaterThan(1);
    expect(valueIn(text, 'node_memory_working_set_bytes')).toBeGreaterThan(20 * mebibyte);
    expect(valueIn(text, `container_start_time_seconds${web}`)).toBeGreaterThan(1_700_000_000);
    expect(valueIn(text, 'resource_scrape_error')).toBe(0);
    expect(text).toContain('# TYPE container_cpu_usage_seconds_total counter');
    expect(text).not.toContain('pod="done"');
  });

  it('to Prometheus, as cAdvisor does', async () => {
    const text = await get(`${proxy}/metrics/cadvisor`);
    const container =
      /^container_cpu_usage_seconds_total\{container="web",id="(\S+)",image="(\S+)",name="(\w+)",namespace="default",pod="busy",cpu="total"\} /m;
    const [, id = '', image, name = ''] = container.exec(text) ?? [];
    expect(image).toBe('docker.io/library/hello:1');
    expect(id).toMatch(new RegExp(`/kubepods/pod[-\\w]+/${name}$`));
    const labels = `{container="web",id="${id}",image="docker.io/library/hello:1",name="${name}",namespace="default",pod="busy"}`;
    expect(valueIn(text, `container_memory_working_set_bytes${labels}`)).toBe(20 * mebibyte);
    expect(valueIn(text, `container_spec_memory_limit_bytes${labels}`)).toBe(64 * mebibyte);
    expect(valueIn(text, `container_spec_cpu_quota${labels}`)).toBe(50_000);
    expect(text).toMatch(/^container_network_receive_bytes_total\{.*pod="busy",interface="eth0"\} [1-9]/m);
    expect(text).toMatch(/^container_network_receive_packets_total\{.*pod="busy",interface="eth0"\} (99|100) /m);
    expect(text).toMatch(/^container_network_transmit_packets_dropped_total\{.*pod="busy",interface="eth0"\} 0 /m);
    expect(text).toMatch(/^machine_cpu_cores\{.*\} 8$/m);
  });

  it('to agents that read the summary', async () => {
    const { node, pods } = JSON.parse(await get(`${proxy}/stats/summary`));
    expect(node).toMatchObject({ nodeName: 'node-1', memory: { workingSetBytes: expect.any(Number) } });
    expect(node.systemContainers).toMatchObject([{ name: 'pods', memory: { workingSetBytes: 20 * mebibyte } }]);
    const busy = pods.find(({ podRef }: { podRef: { name: string } }) => podRef.name === 'busy');
    expect(busy).toMatchObject({
      podRef: { name: 'busy', namespace: 'default', uid: expect.any(String) },
      memory: { workingSetBytes: 20 * mebibyte },
      network: { name: 'eth0', rxBytes: expect.any(Number), interfaces: [{ name: 'eth0' }] },
      process_stats: { process_count: 1 },
    });
    expect(busy.cpu.usageNanoCores / 1e9).toBeCloseTo(0.01, 3);
    expect(busy['ephemeral-storage']).toMatchObject({ usedBytes: 5000, availableBytes: 100 * 1024 ** 3 - 5000 });
    expect(busy.containers).toEqual([
      expect.objectContaining({
        name: 'web',
        memory: expect.objectContaining({ availableBytes: 44 * mebibyte, workingSetBytes: 20 * mebibyte }),
      }),
    ]);
  });

  it('and how its probes come out, and how it is configured', async () => {
    const probes = await get(`${proxy}/metrics/probes`);
    expect(probes).toMatch(
      /^prober_probe_total\{container="web",.*pod="busy",.*probe_type="Readiness",result="successful"\} [1-9]/m,
    );
    const { kubeletconfig } = JSON.parse(await get(`${proxy}/configz`));
    expect(kubeletconfig).toMatchObject({ maxPods: 110, clusterDomain: 'cluster.local' });
  });

  it('and how many pods and containers have started and ended', async () => {
    const lines = (await get(`${proxy}/metrics`)).split('\n');
    expect(lines.filter((line) => /^kubelet_(started|terminated)_/.test(line)).sort()).toEqual([
      'kubelet_started_containers_total{container_type="container"} 3',
      'kubelet_started_pods_errors_total 0',
      'kubelet_started_pods_total 3',
      'kubelet_terminated_containers_total{container_type="container",exit_code="0",reason="Completed"} 1',
      'kubelet_terminated_containers_total{container_type="container",exit_code="137",reason="OOMKilled"} 1',
    ]);
  });

  it('and how many calls of the runtime it has made, and which have failed', async () => {
    const before = await get(`${proxy}/metrics`);
    expect(valueIn(before, 'kubelet_runtime_operations_total{operation_type="run_podsandbox"}')).toBe(3);
    expect(before).not.toContain('kubelet_runtime_operations_errors_total{operation_type="start_container"}');
    const annotations = { 'simulation.orrery.dev/web.start-error': 'no such file' };
    await new NodePods(cluster).create('broken', {}, { restartPolicy: 'Never' }, annotations);
    await cluster.time.advance('1s');
    const after = await get(`${proxy}/metrics`);
    expect(valueIn(after, 'kubelet_runtime_operations_errors_total{operation_type="start_container"}')).toBe(1);
  });

  it('to kubectl top, by way of a server for the metrics API [needs kubectl]', async () => {
    const server = await MetricsServer.start(cluster.certificates.frontProxyAuthority.certificate);
    const folder = await mkdtemp(join(tmpdir(), 'orrery-top-'));
    try {
      await cluster.raw.post('/api/v1/namespaces/default/services', {
        metadata: { name: 'metrics' },
        spec: { type: 'ExternalName', externalName: 'localhost' },
      });
      const service = { namespace: 'default', name: 'metrics', port: server.port };
      await cluster.raw.post('/apis/apiregistration.k8s.io/v1/apiservices', {
        metadata: { name: 'v1beta1.metrics.k8s.io' },
        spec: {
          group: 'metrics.k8s.io',
          version: 'v1beta1',
          groupPriorityMinimum: 100,
          versionPriority: 100,
          service,
          caBundle: server.caBundle,
        },
      });
      server.scraped(await get(`${proxy}/metrics/resource`));
      await cluster.time.advance('60s');
      server.scraped(await get(`${proxy}/metrics/resource`));
      await writeFile(join(folder, 'config'), cluster.kubeconfig ?? '');
      const env = { ...process.env, KUBECONFIG: join(folder, 'config'), HOME: folder };
      const top = async (what: string) =>
        (await promisify(execFile)(kubectlPath(), ['top', what, '--no-headers'], { env })).stdout.trim().split(/\s+/);
      expect(await top('pods')).toEqual(['busy', '10m', '20Mi']);
      expect(await top('nodes')).toEqual(['node-1', expect.stringMatching(/^\d+m$/), '0%', '532Mi', '1%']);
    } finally {
      await rm(folder, { recursive: true });
      await server.stop();
    }
  });
});
