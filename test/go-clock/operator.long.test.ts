/** @needs go, kubectl */
import { once } from 'node:events';
import { cpSync, writeFileSync } from 'node:fs';
import { type AddressInfo, createServer } from 'node:net';
import { join } from 'node:path';
import { afterAll, beforeAll, describe, expect, it } from '@jest/globals';
import { ClusterRoleBinding, ConfigMap, Lease, Pod, Secret } from '@orrery/api/objects';
import { startCluster, type TestCluster } from '@orrery/testing';
import { create, Explorer, note, operatorsDirectory } from '../explore/explorer.ts';
import { runModes } from '../local-pods/local-cluster.ts';
import { closingAfterEach } from '../support/closing-after-each.ts';
import { orreryScript, type Running } from '../support/command-user.ts';
import { eventually } from '../support/eventually.ts';
import { goProgram } from '../support/go-program.ts';

const closing = closingAfterEach();
const user = new Explorer();
const [binary, suite] = [join(user.home, 'alarm'), join(user.home, 'alarm.test')];
const namespace = 'default';

beforeAll(async () => {
  const [project, flag] = [join(operatorsDirectory, 'alarm'), (await user.orrery('go-clock')).trim()];
  await user.build(project, 'alarm', flag);
  await user.build(operatorsDirectory, 'notes', flag);
  cpSync(await goProgram(project, 'test', flag, '-vet=off', '-c'), suite);
}, 1_200_000);
afterAll(() => user.leave());

const setAlarm = ({ api }: TestCluster, name: string, data: Record<string, string>) =>
  api.create(ConfigMap, { metadata: { namespace, name }, data });

/** The minutes after an alarm's creation at which the API server has created its Secrets. */
async function rings({ api }: TestCluster, name: string): Promise<number[]> {
  const start = Date.parse((await api.get(ConfigMap, { namespace, name }))?.metadata.creationTimestamp ?? '');
  return (await api.list(Secret, { namespace })).items
    .filter(({ metadata }) => metadata.name.startsWith(name))
    .map(({ metadata }) => Math.floor((Date.parse(metadata.creationTimestamp) - start) / 60_000));
}

function startOnHost({ kubeconfig = '' }: TestCluster): Running {
  writeFileSync(join(user.home, 'kubeconfig'), kubeconfig);
  return user.start(binary, '--kubeconfig=kubeconfig');
}

const untilLinked = ({ clock }: TestCluster) =>
  eventually('the operator follows the clock', async () => (await clock.followers()).length === 1);

it('moves a manager in envtest, but not the timeouts of its test', async () => {
  const output = await user.orrery('envtest', '--preset=full', '--', suite, '-test.v', '-test.timeout=5m');
  expect(output.match(/^--- PASS/gm)).toHaveLength(2);
});

describe('an operator on the host', () => {
  let cluster: TestCluster;
  beforeAll(async () => {
    cluster = await startCluster({ time: 'real', https: true, nodes: 0, startTime: '2040-01-01T00:00:00Z' });
    startOnHost(cluster);
    await untilLinked(cluster);
  });
  afterAll(() => cluster.close());

  it('is requeued at each due time, also after a restore, and renews its Lease in real time', async () => {
    await cluster.waitFor(Lease, { namespace, name: 'alarm' }, (lease) => lease !== undefined);
    const empty = await cluster.snapshot();
    for (const name of ['before', 'after']) {
      await setAlarm(cluster, name, { every: '10m' });
      await cluster.clock.advance('31m');
      expect(await rings(cluster, name)).toEqual([0, 10, 20, 30]);
      // No housekeeping ticker comes first.
      expect((await cluster.clock.followers())[0]?.nextTimerIn).toBeGreaterThan(5 * 60_000);
      const lease = await cluster.api.get(Lease, { namespace, name: 'alarm' });
      expect(Date.parse(lease?.spec?.renewTime ?? '')).toBeLessThanOrEqual(Date.now());
      await cluster.restore(empty);
    }
  });
});

it('names an operator that an advance cannot wait for or reach', async () => {
  const operand = createServer().listen(0, '127.0.0.1').unref();
  await user.orrery('up', '--containers=simulated', '--bus=memory', '--port=0');
  const kubeconfig = '--kubeconfig=.orrery/kubeconfig';
  const operator = user.start(binary, kubeconfig);
  const data = ['every=1h', `operand=127.0.0.1:${(operand.address() as AddressInfo).port}`];
  await Promise.all([
    once(operand, 'connection'),
    user.run('kubectl', kubeconfig, 'create', 'configmap', 'stuck', ...data.map((pair) => `--from-literal=${pair}`)),
  ]);
  const advance = (...args: string[]) => user.start(orreryScript, 'time', 'advance', ...args).ended;

  expect(await advance('1h', '--timeout=3s')).toMatchObject({
    exitCode: 1,
    stderr: expect.stringMatching(/timed out after 3s waiting for alarm \(user [\w-]+\), which /),
  });
  await operator.stop('SIGKILL');
  expect(await advance('1s')).toMatchObject({
    exitCode: 0,
    stderr: expect.stringContaining('did not fire all timers of alarm'),
  });
  operand.close();
  await user.orrery('down');
});

it('says so if the clock cannot be followed', async () => {
  const cluster = await closing(startCluster({ https: true, nodes: 0 }));
  const operator = startOnHost(cluster);
  await operator.prints(/does not follow the clock of the cluster/);
  await operator.stop('SIGKILL');
});

describe.each(runModes('[needs unshare, nsenter, ip, mount, hostname]'))('operators in pods, %s', (_, runMode) => {
  it("follow their own cluster's clock after a fork, with client-go's work queue", async () => {
    const options = { run: { alarm: [binary] }, runEnv: { QUEUE: 'client-go' }, runMode };
    const cluster = await closing(startCluster({ time: 'real', nodes: 1, ...options }));
    await cluster.api.create(ClusterRoleBinding, {
      metadata: { name: 'alarm' },
      roleRef: { apiGroup: 'rbac.authorization.k8s.io', kind: 'ClusterRole', name: 'cluster-admin' },
      subjects: [{ kind: 'ServiceAccount', namespace, name: 'default' }],
    });
    const containers = [{ name: 'main', image: 'alarm' }];
    await cluster.api.create(Pod, { metadata: { namespace, name: 'alarm' }, spec: { containers } });
    await untilLinked(cluster);
    await setAlarm(cluster, 'tea', { every: '5m' });
    await cluster.clock.advance('6m');

    const fork = await closing(cluster.fork());
    await untilLinked(fork);
    await fork.clock.advance('10m');

    expect(await rings(fork, 'tea')).toEqual([0, 5, 10, 15]);
    expect(await rings(cluster, 'tea')).toEqual([0, 5]);
    expect((await cluster.clock.followers())[0]?.nextTimerIn).toBeGreaterThan(10_000);
  });
});

const isCreated = '"ConfigMap default/hello" in objects';

it.each([
  ['delayed', isCreated, "The operator follows the cluster's clock"],
  [
    'every-minute',
    'objects.filter(key, key.startsWith("ConfigMap default/hello-")).size() >= 2',
    'its waits are skipped',
  ],
  ['uptime', isCreated, 'no longer compared: Note default/hello status.edition'],
])(
  'orrery explore skips the waits of the operator "%s"',
  async (name, check, output) => {
    const steps = [
      { ...create, check },
      { name: 'delete', delete: note },
    ];
    expect(await user.expectPass({ steps }, '--only', 'downtime', '--', './notes', '-delay=90s', name)).toContain(
      output,
    );
  },
  600_000,
);
