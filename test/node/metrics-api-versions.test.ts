import { expect, it } from '@jest/globals';
import { MetricsApi, metricsVersions } from '@orrery/api/metrics';
import { startCluster } from '@orrery/testing';
import { NodeUsages } from '../../apps/metrics-server/src/usage/node-usages.ts';

it('serves metrics.k8s.io/v1 from 1.37, beside v1beta1', async () => {
  const cluster = await startCluster({ services: ['storage', 'apiserver'] });
  const { api, host } = await cluster.connect('metrics');
  const usages = new NodeUsages(() => Promise.reject(new Error('there are no nodes')), host);
  const get = (kubernetesVersion: string, path: string) =>
    cluster.settle(
      new MetricsApi(api, usages, metricsVersions({ kubernetesVersion })).answer(
        'GET',
        new URL(`https://localhost/apis/${path}`),
      ),
    );

  for (const apiVersion of ['metrics.k8s.io/v1', 'metrics.k8s.io/v1beta1']) {
    expect(await get('1.37', apiVersion)).toMatchObject({ groupVersion: apiVersion });
    expect(await get('1.37', `${apiVersion}/namespaces/default/pods`)).toMatchObject({
      apiVersion,
      kind: 'PodMetricsList',
    });
  }
  await expect(get('1.36', 'metrics.k8s.io/v1/nodes')).rejects.toThrow('could not find');
  await cluster.close();
});
