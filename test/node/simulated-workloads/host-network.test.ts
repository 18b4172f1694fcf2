import { expect, it } from '@jest/globals';
import { NodePods, startNode } from '../node-pods.fixture.ts';

it("probes on loopback reach a simulated pod only if it is on the host's network", async () => {
  const cluster = await startNode();
  const pods = new NodePods(cluster);
  const probes = {
    livenessProbe: { tcpSocket: { host: 'localhost', port: 7000 } },
    readinessProbe: { httpGet: { host: '127.0.0.1', port: 7000 } },
  };
  await pods.create('agent', probes, { hostNetwork: true });
  await pods.create('ordinary', { readinessProbe: probes.readinessProbe });
  await cluster.time.advance('2m');
  expect((await pods.existing('agent')).status.containerStatuses).toMatchObject([{ ready: true, restartCount: 0 }]);
  expect((await pods.existing('ordinary')).status.containerStatuses).toMatchObject([{ ready: false, started: true }]);
  await cluster.close();
});
