import { expect, it } from '@jest/globals';
import { Event, Lease } from '@orrery/api/objects';
import { BusApiClient } from '@orrery/client';
import { ControllerRuntime } from '@orrery/controller';
import { controllers, ObjectGraph } from '@orrery/controller-manager';
import { startCluster } from '@orrery/testing';

const name = 'node-lifecycle-controller';

it.each([
  ['1.36', true],
  ['1.37', false],
])('on %s a stalled cache gets a healthy node marked: %s', async (version, isMarked) => {
  const cluster = await startCluster({ version, controllers: ['*', `-${name}`] });
  await cluster.waitFor(Lease, { namespace: 'kube-node-lease', name: 'node-1' }, Boolean);
  const { host, bus, subjects } = await cluster.connect('stalled');
  const from = { host, bus, subjects, api: new BusApiClient(bus, subjects, 'system:admin', host) };
  const config = { kubernetesVersion: version, clusterCidr: '', certificateAuthority: '', leaderElect: false };
  const runtime = new ControllerRuntime(from);
  const { informers } = runtime;
  const reconciler = controllers[name]?.({
    ...from,
    config,
    informers,
    graph: new ObjectGraph(from),
    signingAuthority: () => undefined,
  });
  if (reconciler) runtime.register(reconciler);
  await cluster.settle(runtime.start());
  await cluster.settle(informers.stop());
  const marks = (events: readonly Event[]) => events.some(({ reason }) => reason === 'NodeNotReady');

  await cluster.time.advance('2m');
  expect(marks((await cluster.settle(cluster.api.list(Event))).items)).toBe(isMarked);
  await cluster.stop('kubelet-node-1');
  await cluster.waitForAll(Event, marks);
  await cluster.settle(runtime.stop());
  await cluster.close();
});
