import { afterAll, beforeAll, expect, it } from '@jest/globals';
import { statusv1 } from '@orrery/proto';
import { startCluster, type TestCluster } from '@orrery/testing';

let cluster: TestCluster;
beforeAll(async () => {
  cluster = await startCluster();
});
afterAll(() => cluster.close());

it.each([
  ['scheduler', 'scheduler-1', 'scheduler-1'],
  ['kubelet', 'node-1', 'kubelet-node-1'],
])('a %s that cannot fill its caches is not ready and says why, until it can', async (service, instance, unit) => {
  const { bus, subjects, host } = await cluster.connect(`operator of ${unit}`);
  const status = async () =>
    statusv1.StatusResponse.decode(await bus.request(subjects.status(service, instance), new Uint8Array()));
  await cluster.stop(unit);
  await cluster.stop('apiserver-1');
  const linesBefore = cluster.log.lines.length;

  // Given a start that waits for an API server, which comes after a minute.
  const meanwhile = new Promise<statusv1.StatusResponse>((resolve, reject) => {
    host.timers.after(50_000, () => status().then(resolve, reject));
  });
  const apiServerStarted = new Promise<void>((resolve, reject) => {
    host.timers.after(60_000, () => cluster.start('apiserver-1').then(resolve, reject));
  });
  await cluster.start(unit);
  await apiServerStarted;

  const [problem] = (await meanwhile).checks.filter(({ healthy }) => !healthy);
  expect(await meanwhile).toMatchObject({ starting: true, healthy: false });
  expect(problem?.message).toMatch(/^[a-z]+ cannot be followed: ./);
  const complaints = cluster.log.lines
    .slice(linesBefore)
    .filter(({ message, fields }) => message === 'informer failed, trying again' && fields.unit === unit)
    .map(({ fields }) => `${fields.resource}: ${fields.error}`);
  expect(complaints).toEqual([...new Set(complaints)]);
  expect(await status()).toMatchObject({ starting: false, healthy: true });
});
