/** @needs kubectl, nats-server */
import { expect, it } from '@jest/globals';
import { Pod } from '@orrery/api';
import { HttpsCluster } from '../../support/https-cluster.ts';

it('kubectl top shows simulated usage over NATS, also while the clock is paused', async () => {
  const https = await HttpsCluster.start({ services: undefined, bus: 'nats' });
  try {
    const { cluster } = https;
    const metadata = { namespace: 'default', name: 'web' };
    await cluster.api.create(Pod, { metadata, spec: { containers: [{ name: 'main', image: 'web' }] } });
    await cluster.waitFor(Pod, metadata, (pod) => pod?.status.phase === 'Running');
    await cluster.clock.pause();
    expect((await https.kubectl(['top', 'pods'])).stdout).toMatch(/web +10m +8Mi/);
    expect((await https.kubectl(['top', 'nodes'])).stdout).toMatch(/node-1 +60m/);
    expect((await https.kubectl(['get', 'podmetrics'])).stdout).toContain('web');
    expect((await https.kubectl(['explain', 'podmetrics'])).stdout).toContain('containers');
    expect(await https.kubectl(['get', 'pod', 'web', '-o', 'name'])).toMatchObject({ stdout: 'pod/web\n', stderr: '' });
  } finally {
    await https.stop();
  }
});
