/** @needs nats-server, prometheus, kubectl */
import { describe, expect, it, jest } from '@jest/globals';
import { eventually } from '../support/eventually.ts';
import { succeeded } from '../support/orrery-command.ts';
import { itIsMonitored, MonitoredCluster } from './monitored-cluster.ts';

jest.setTimeout(240_000);

const simulated = '--containers=simulated';

describe('a cluster with --bus memory', () => {
  const cluster = new MonitoredCluster([simulated, '--bus=memory']);
  itIsMonitored(cluster, ['NATS', 'several storage members']);

  it('is scraped after a restart with another node, without a new configuration', async () => {
    await cluster.down();
    await eventually('all targets are down', async () => (await cluster.prometheus.query('max(up)'))[0]?.value === 0);
    await cluster.up(...cluster.options, '--nodes=2');
    expect(await cluster.instances()).toContain('kubelet-node-2');
    await cluster.untilAllAreUp();
  });
});

describe('a cluster with --processes', () => {
  const cluster = new MonitoredCluster([simulated, '--processes', '--node-processes=separate']);
  itIsMonitored(cluster, ['several storage members']);
});

describe('a cluster with --topology ha', () => {
  const cluster = new MonitoredCluster([simulated, '--topology=ha']);
  itIsMonitored(cluster, []);

  it('shows the instances of a stopped machine as down, and only those', async () => {
    succeeded(await cluster.orrery('stop', 'machine-3'));
    await eventually('they are down', async () => {
      const down = (await cluster.prometheus.query('up == 0')).map(({ labels }) => labels.instance);
      expect(down.sort()).toEqual(['apiserver-3', 'nats-3', 'storage-3']);
      return true;
    });
  });
});
