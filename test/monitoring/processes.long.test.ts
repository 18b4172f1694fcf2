/** @needs nats-server, prometheus, kubectl */
import { readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { afterAll, beforeAll, describe, expect, it, jest } from '@jest/globals';
import { freePort } from '@orrery/testing';
import { eventually } from '../support/eventually.ts';
import { succeeded } from '../support/orrery-command.ts';
import { MonitoredCluster } from './monitored-cluster.ts';

jest.setTimeout(240_000);

describe('Prometheus beside a cluster with --processes', () => {
  const cluster = new MonitoredCluster(['--containers=simulated', '--processes', '--node-processes=separate']);
  beforeAll(() => cluster.start());
  afterAll(() => cluster.remove());

  it('has a kubelet that the launcher does not run scraped through the API server', async () => {
    // A second name for the kubelet of node-1.
    const { addresses, daemonEndpoints } = JSON.parse(await cluster.run('get', 'node/node-1', '-o=json')).status;
    const node = { apiVersion: 'v1', kind: 'Node', metadata: { name: 'far' }, status: { addresses, daemonEndpoints } };
    writeFileSync(join(cluster.folder, 'node.json'), JSON.stringify(node));
    await cluster.run('create', '--validate=false', '-f', join(cluster.folder, 'node.json'));
    await cluster.untilAllAreUp('kubelet-far');
    expect(await cluster.prometheus.query('machine_cpu_cores{job="kubelet", node="far"}')).toHaveLength(1);

    await cluster.run('delete', 'node/far');
    await cluster.untilAllAreUp();
  });

  it("serves a kubelet's pages on the metrics port that a deployed kubelet has", async () => {
    const port = await freePort();
    succeeded(await cluster.orrery('stop', 'kubelet-node-1'));
    const file = join(cluster.data, 'run/kubelet-node-1.json');
    const settings = { ...JSON.parse(readFileSync(file, 'utf8')), metricsPort: port, metricsAddress: '127.0.0.1' };
    writeFileSync(file, JSON.stringify(settings));
    succeeded(await cluster.orrery('start', 'kubelet-node-1'));

    const scrape = (path: string, address = '127.0.0.1') => fetch(`http://${address}:${port}${path}`);
    expect(await (await scrape('/metrics')).text()).toContain('kubelet_node_name{node="node-1"} 1');
    expect(await (await scrape('/metrics/cadvisor')).text()).toContain('machine_cpu_cores{');
    expect((await scrape('/pods')).status).toBe(404);
    await expect(scrape('/metrics', '127.0.0.2')).rejects.toThrow();
  });

  it('counts a restart, and finds NATS on its new monitoring port', async () => {
    succeeded(await cluster.orrery('kill', 'nats'));
    const restarted = 'orrery_launcher_restarts_total{unit="nats"} == 1';
    await eventually('NATS is back', async () => (await cluster.prometheus.query(restarted)).length === 1);
    await cluster.untilAllAreUp();
  });
});
