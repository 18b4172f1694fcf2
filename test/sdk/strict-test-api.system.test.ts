import { afterEach, describe, expect, it, jest } from '@jest/globals';
import { ConfigMap, Deployment } from '@orrery/api/objects';
import { startCluster, type TestCluster, type TestClusterOptions } from '@orrery/testing';
import { deployment } from '../support/deployment.fixture.ts';
import { run } from '../support/orrery-command.ts';

const small: TestClusterOptions = { services: ['storage', 'apiserver'] };
const key = { namespace: 'default', name: 'web' };

it('rejects an unknown instance, and lists the candidates', async () => {
  await using cluster = await startCluster({ nodes: 2 });
  for (const verb of ['crash', 'stop', 'start'] as const) {
    await expect(cluster[verb]('scheduler')).rejects.toThrow(/there are .*apiserver-1, .*did you mean "scheduler-1"\?/);
    await expect(cluster[verb]('node-2')).rejects.toThrow(/did you mean .*"kubelet-node-2"/);
  }
});

describe('wrong options', () => {
  const typeError = (message: RegExp) => ({ name: 'TypeError', message: expect.stringMatching(message) });

  it.each([
    [{ time: 'vitual' }, /time must be one of virtual, real, not "vitual"; did you mean "virtual"\?/],
    [{ services: ['storage', 'apiserver', 'kube-scheduler'] }, /services\[2\] .*did you mean "scheduler"\?/],
    [{ settings: { apiServer: {} } }, /settings has no service "apiServer".*did you mean "apiserver"\?/],
    [{ settings: { apiserver: { serviceCIDR: '' } } }, /no setting "serviceCIDR".*did you mean "serviceCidr"\?/],
    [{ settings: { scheduler: {} } }, /settings.scheduler has no effect/],
    [{ featureGates: [] }, /featureGates must be like/],
    [{ seed: '7' }, /seed must be a number/],
  ])('such as %j are a TypeError', async (options: object, message) => {
    await expect(startCluster({ ...small, ...options })).rejects.toMatchObject(typeError(message));
  });

  it('of a method are a TypeError too', async () => {
    await using cluster = await startCluster({ ...small, settings: { apiserver: { recordsCauses: true } } });
    const wrong = { as: 'jane' } as object;
    for (const call of [
      () => cluster.raw.get('/api/v1/secrets', wrong),
      () => cluster.crashBroker(wrong),
      () => cluster.clock.advance('1s', wrong),
      () => cluster.waitFor(ConfigMap, key, Boolean, wrong),
      () => cluster.diff('now', 'now', wrong),
      () => cluster.problems(wrong),
      () => cluster.why(ConfigMap, key, undefined, wrong),
      () => cluster.dashboard(wrong),
      () => cluster.chaos.run('', wrong),
    ])
      await expect(call()).rejects.toMatchObject(typeError(/has no option "as"/));
    await expect(cluster.waitFor(ConfigMap, key, Boolean, 5 as never)).rejects.toThrow('must be an object of options');
  });

  it('with an unknown name are an error', async () => {
    await expect(startCluster({ node: 2 } as object)).rejects.toThrow('did you mean "nodes"?');
  });
});

it('closes a cluster at the end of the block that uses it', async () => {
  let time: TestCluster['time'];
  {
    await using cluster = await startCluster(small);
    time = cluster.time;
    expect(time.pendingTimers).toBeGreaterThan(0);
  }
  expect(time.pendingTimers).toBe(0);
});

it.each([30_000, '30s'])('takes %j wherever it takes a duration', async (duration) => {
  await using cluster = await startCluster({ ...small, patience: duration });
  const start = cluster.clock.now();
  await cluster.clock.advance(duration);
  await cluster.time.advance(duration);
  expect(cluster.clock.now() - start).toBe(60_000);
  for (const options of [{}, { timeout: duration }])
    await expect(cluster.waitFor(ConfigMap, key, Boolean, options)).rejects.toThrow('within 30000 ms');
});

it('says in a failed wait that the cluster is paused', async () => {
  await using cluster = await startCluster({ ...small, time: 'real' });
  const failure = () => cluster.waitFor(ConfigMap, key, Boolean, { timeout: 1 }).catch(String);
  expect(await failure()).not.toContain('paused');
  await cluster.clock.pause();
  expect(await failure()).toContain('the cluster is paused');
});

describe('under fake timers', () => {
  afterEach(() => void jest.useRealTimers());

  it("a cluster works with Jest's", async () => {
    jest.useFakeTimers();
    await using cluster = await startCluster();
    await cluster.api.create(Deployment, deployment('web', 1));
    expect(await cluster.waitFor(Deployment, key, (web) => web?.status.readyReplicas === 1)).toBeDefined();
  });

  it('a cluster works with those of node:test, in virtual and in real time [long]', async () => {
    const script = `import { mock } from 'node:test';
      import { Deployment } from '@orrery/api/objects';
      import { startCluster } from '@orrery/testing';
      mock.timers.enable();
      for (const time of ['virtual', 'real']) {
        await using cluster = await startCluster({ time });
        const { metadata } = await cluster.api.create(Deployment, ${JSON.stringify(deployment('web', 1))});
        await cluster.waitFor(Deployment, metadata, (web) => web?.status.readyReplicas === 1);
        console.log(time);
      }`;
    const outcome = await run(process.execPath, ['--input-type=module', '-e', script]);
    expect(outcome).toMatchObject({ exitCode: 0, stdout: 'virtual\nreal\n' });
  });

  it('a package that loads after those of node:test says what to do', async () => {
    const script = `(await import('node:test')).mock.timers.enable(); await (await import('@orrery/testing')).startCluster();`;
    const { stderr } = await run(process.execPath, ['--input-type=module', '-e', script]);
    expect(stderr).toContain('Error: orrery was loaded while setImmediate was mocked');
  });
});
