import { afterAll, beforeAll, describe, expect, it } from '@jest/globals';
import { Pod } from '@orrery/api';
import { startCluster, type TestCluster } from '@orrery/testing';
import { keyNamed } from './shop.fixture.ts';

const running = (name: string, script: string) => ({ name, image: 'busybox', command: ['sh', '-c', script] });

let cluster: TestCluster;
beforeAll(async () => {
  cluster = await startCluster();
  const create = (name: string, spec: Pod['spec']) => cluster.api.create(Pod, { metadata: keyNamed(name), spec });
  await create('talker', { containers: [running('main', 'echo one; echo two; sleep 3600')] });
  await create('pair', {
    containers: [running('stable', 'sleep 3600'), running('flaky', 'echo up; sleep 60; exit 1')],
  });
  await create('stuck', { containers: [{ ...running('main', 'true'), envFrom: [{ secretRef: { name: 'absent' } }] }] });
  await cluster.waitFor(Pod, keyNamed('pair'), (pod) =>
    Boolean(pod?.status.containerStatuses?.some(({ restartCount, ready }) => restartCount === 1 && ready)),
  );
});
afterAll(() => cluster.close());

describe('cluster.logs without https', () => {
  it("returns a container's log", async () => {
    expect(await cluster.logs(keyNamed('talker'))).toBe('one\ntwo\n');
    expect(await cluster.logs(keyNamed('talker'), { tailLines: 1 })).toBe('two\n');
  });

  it('returns the log of the run before a restart', async () => {
    const options = { container: 'flaky', timestamps: true };
    expect(await cluster.logs(keyNamed('pair'), { ...options, previous: true })).toMatch(/^\S+T00:00:\S+ up\n$/);
    expect(await cluster.logs(keyNamed('pair'), options)).toMatch(/^\S+T00:01:\S+ up\n$/);
  });

  it('follows the default-container annotation like kubectl, which the API server ignores', async () => {
    const metadata = { ...keyNamed('marked'), annotations: { 'kubectl.kubernetes.io/default-container': 'b' } };
    const containers = ['a', 'b'].map((name) => running(name, `echo ${name}; sleep 3600`));
    await cluster.api.create(Pod, { metadata, spec: { containers } });
    await cluster.waitFor(Pod, keyNamed('marked'), (pod) => pod?.status.phase === 'Running');

    expect(await cluster.logs(keyNamed('marked'))).toBe('b\n');
    const { body } = await cluster.raw.get('/api/v1/namespaces/default/pods/marked/log');
    expect(body.message).toContain('choose one of: [a b]');
  });

  it.each([
    ['nobody', {}, 'pods "nobody" not found'],
    ['pair', {}, 'choose one of: [stable flaky]'],
    ['talker', { previous: true }, 'previous terminated container "main" in pod "talker" not found'],
    ['stuck', {}, 'is waiting to start: secret "absent" not found'],
    ['talker', { follow: true }, 'has no option "follow"'],
  ])('fails for %s with %j', async (name, options: object, message) => {
    await expect(cluster.logs(keyNamed(name), options)).rejects.toThrow(message);
  });
});

describe('cluster.events', () => {
  it('returns the lines of orrery events', async () => {
    const lines = await cluster.events('registry.core.pods');
    expect(lines[0]).toMatch(/^00:00:\d\d\.\d{3} #\d+ ADDED {4}pods default\/talker$/);
    expect(lines).toContainEqual(expect.stringMatching(/MODIFIED pods default\/talker .*spec\.nodeName/));
    expect(lines.filter((line) => !line.includes(' pods '))).toEqual([]);
    expect(await cluster.events()).toContainEqual(expect.stringMatching(/ADDED +nodes node-1$/));
  });

  it('refuses a subject outside of the registry log', async () => {
    await expect(cluster.events('pods')).rejects.toThrow('such as "registry.core.pods"');
  });
});

it('returns the last crash as the previous run during a backoff, as the kubelet does', async () => {
  const served = await startCluster({ https: true });
  try {
    const key = keyNamed('crashing');
    await served.api.create(Pod, { metadata: key, spec: { containers: [running('main', 'echo up; exit 1')] } });
    await served.waitFor(Pod, key, (pod) => {
      const [status] = pod?.status.containerStatuses ?? [];
      return status?.state?.waiting?.reason === 'CrashLoopBackOff' && status.restartCount === 2;
    });

    const last = await served.logs(key, { timestamps: true });
    expect(last).toMatch(/ up\n$/);
    expect(await served.logs(key, { timestamps: true, previous: true })).toBe(last);
    const { text } = await served.raw.get('/api/v1/namespaces/default/pods/crashing/log?timestamps=true&previous=true');
    expect(text).toBe(last);
  } finally {
    await served.close();
  }
});
