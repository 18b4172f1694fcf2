/** @needs nats-server, prometheus, promtool, kubectl */
import { readFileSync, statSync } from 'node:fs';
import { join } from 'node:path';
import { describe, expect, it } from '@jest/globals';
import { eventually } from '../support/eventually.ts';
import { run } from '../support/orrery-command.ts';
import { itIsMonitored, MonitoredCluster } from './monitored-cluster.ts';

describe('a cluster in one process', () => {
  const cluster = new MonitoredCluster(['--containers=simulated', '--bus=nats', '--storage-replicas=3']);
  const token = () => readFileSync(join(cluster.folder, 'token'), 'utf8');
  itIsMonitored(cluster, []);

  it("has alert rules that pass promtool's lint and their unit tests", async () => {
    const outcomes = await Promise.all([
      run('promtool', ['check', 'config', '--lint-fatal', join(cluster.folder, 'prometheus.yml')]),
      run('promtool', ['test', 'rules', join(cluster.folder, 'rules.test.yml')]),
    ]);
    for (const outcome of outcomes) expect(outcome).toMatchObject({ exitCode: 0, stderr: '' });
  });

  it("keeps getting the pods' usage after the clock is advanced [long]", async () => {
    expect(await cluster.orrery('time', 'advance', '15m')).toMatchObject({ exitCode: 0 });
    const fresh = `timestamp(container_memory_working_set_bytes) > ${Date.now() / 1000} and container_last_seen > time() + 600`;
    await eventually('a new sample arrives', async () => (await cluster.prometheus.query(fresh)).length > 0);
  });

  it('serves only metrics, and only for the newest token', async () => {
    const revoked = token();
    const { targets } = await cluster.configure('--rotate-token');
    const status = async (path: string, bearer = token(), method = 'GET') =>
      (await fetch(new URL(path, targets), { method, headers: { authorization: `Bearer ${bearer}` } })).status;

    expect(statSync(join(cluster.folder, 'token')).mode & 0o777).toBe(0o600);
    expect(await status('/instances/kubelet-node-1/metrics/cadvisor')).toBe(200);
    expect(await status('/targets', revoked)).toBe(401);
    expect(await status('/instances/storage-1/metrics', '')).toBe(401);
    expect(await status('/targets', token(), 'POST')).toBe(405);
    expect(await status('/instances/kubelet-node-1/pods')).toBe(404);
    expect(await status('/instances/nobody/metrics')).toBe(404);
  });

  it("rejects a directory with a user's files, and a port in use [long]", async () => {
    expect(await cluster.orrery('monitoring', cluster.data)).toMatchObject({
      exitCode: 2,
      stderr: expect.stringContaining('is not empty'),
    });
    expect(await cluster.orrery('monitoring', cluster.folder, `--port=${cluster.prometheus.port}`)).toMatchObject({
      exitCode: 1,
      stderr: expect.stringMatching(/^orrery: cannot serve metrics on port \d+: .*EADDRINUSE.*\n$/),
    });
  });
});
