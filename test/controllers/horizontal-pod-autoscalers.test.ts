import { afterEach, beforeEach, describe, expect, it } from '@jest/globals';
import { APIService, Deployment, Event, HorizontalPodAutoscaler, Pod, Service } from '@orrery/api';
import { startCluster, type TestCluster } from '@orrery/testing';
import { deployment } from '../support/deployment.fixture.ts';
import { MetricsApiServer } from './metrics-api-server.ts';

const key = { namespace: 'default', name: 'hello' };
const packets = { name: 'packets' };
const hits = { name: 'hits', selector: { matchLabels: { path: 'home' } } };
const queue = { name: 'queue' };
const describedObject = { apiVersion: 'apps/v1', kind: 'Deployment', name: 'hello' };

type Metrics = NonNullable<HorizontalPodAutoscaler['spec']['metrics']>;

const metrics: Metrics = [
  { type: 'Resource', resource: { name: 'cpu', target: { type: 'Utilization', averageUtilization: 50 } } },
  {
    type: 'ContainerResource',
    containerResource: { name: 'memory', container: 'web', target: { type: 'AverageValue', averageValue: '64Mi' } },
  },
  { type: 'Pods', pods: { metric: packets, target: { type: 'AverageValue', averageValue: '1k' } } },
  { type: 'Object', object: { describedObject, metric: hits, target: { type: 'Value', value: '10' } } },
  { type: 'External', external: { metric: queue, target: { type: 'AverageValue', averageValue: '30' } } },
];

describe('horizontal pod autoscalers', () => {
  let cluster: TestCluster;
  let server: MetricsApiServer;

  beforeEach(async () => {
    cluster = await startCluster({ time: 'real', https: true });
    const { api, certificates } = cluster;
    server = await MetricsApiServer.start('metrics.default.svc', certificates.frontProxyAuthority.certificate);
    const place = { namespace: 'default', name: 'metrics' };
    await api.create(Service, { metadata: place, spec: { type: 'ExternalName', externalName: 'localhost' } });
    const service = { ...place, port: server.port };
    for (const [group, version] of Object.entries(MetricsApiServer.versions)) {
      const priorities = { groupPriorityMinimum: 100, versionPriority: 100 };
      const spec = { group, version, service, caBundle: server.caBundle, ...priorities };
      const name = `${version}.${group}`;
      await api.create(APIService, { metadata: { name }, spec });
      await cluster.waitFor(APIService, { namespace: '', name }, (found) =>
        Boolean(found?.status?.conditions?.some(({ type, status }) => type === 'Available' && status === 'True')),
      );
    }
    await runPods();
  });
  afterEach(async () => {
    await cluster.close();
    await server.stop();
  });

  /** Two pods, of which each uses 10m of the 100m of CPU that it requests. */
  const runPods = async () => {
    const { api } = cluster;
    const { spec, ...rest } = deployment('hello', 2);
    const containers = [{ name: 'web', image: 'hello:1', resources: { requests: { cpu: '100m' } } }];
    await api.create(Deployment, { ...rest, spec: { ...spec, template: { ...spec.template, spec: { containers } } } });
    await cluster.waitFor(Deployment, key, (found) => found?.status.readyReplicas === 2);
    const pods = (await api.list(Pod)).items.map(({ metadata }) => metadata.name);
    const others = {
      'namespaces/default/pods/*/packets': '1500',
      'namespaces/default/deployments.apps/hello/hits': '10',
      'namespaces/default/queue': '50',
    };
    server.measurements = { pods, cpu: '10m', memory: '64Mi', others };
  };

  const autoscale = async (wanted: Metrics, metadata = key) => {
    const spec = { scaleTargetRef: describedObject, minReplicas: 1, maxReplicas: 10, metrics: wanted };
    await cluster.api.create(HorizontalPodAutoscaler, { metadata, spec });
    return cluster.waitFor(HorizontalPodAutoscaler, metadata, (found) => found?.status.conditions !== undefined);
  };

  it('take no pods away while a metric is missing, and say which', async () => {
    const lost: Metrics = [
      { type: 'External', external: { metric: { name: 'lost' }, target: { type: 'Value', value: '1' } } },
    ];
    const { status } = (await autoscale([...metrics.slice(0, 1), ...lost])) ?? {};
    const message =
      'the HPA was unable to compute the replica count: unable to get external metric default/lost/nil: unable to fetch metrics from external metrics API: no such metric';
    expect(status?.conditions).toMatchObject([
      { type: 'AbleToScale', status: 'True', reason: 'SucceededGetScale' },
      { type: 'ScalingActive', status: 'False', reason: 'FailedGetExternalMetric', message },
    ]);
    expect((await cluster.api.get(Deployment, key))?.spec.replicas).toBe(2);
    const events = (await cluster.api.list(Event)).items.filter(({ type }) => type === 'Warning');
    expect(events.map(({ reason }) => reason)).toContain('FailedGetExternalMetric');
  });

  it('leave pods alone that another one sizes too', async () => {
    const small: Metrics = [
      { type: 'Resource', resource: { name: 'cpu', target: { type: 'AverageValue', averageValue: '10m' } } },
    ];
    await autoscale(small);
    const second = { ...key, name: 'second' };
    const { status } = (await autoscale(small, second)) ?? {};
    expect(status?.conditions?.[1]).toMatchObject({
      reason: 'AmbiguousSelector',
      message: 'pods by selector app=hello are controlled by multiple HPAs: [default/hello default/second]',
    });
    await cluster.api.delete(HorizontalPodAutoscaler, second);
  });

  it('follow the metric that asks for most pods', async () => {
    const { status } = (await autoscale(metrics)) ?? {};
    await cluster.waitFor(Deployment, key, (found) => found?.spec.replicas === 3);
    expect(status).toMatchObject({
      currentReplicas: 2,
      desiredReplicas: 3,
      currentMetrics: [
        { type: 'Resource', resource: { name: 'cpu', current: { averageUtilization: 10, averageValue: '10m' } } },
        { type: 'ContainerResource', containerResource: { container: 'web', current: { averageValue: '64Mi' } } },
        { type: 'Pods', pods: { metric: packets, current: { averageValue: '1500' } } },
        { type: 'Object', object: { metric: hits, current: { value: '10' } } },
        { type: 'External', external: { metric: queue, current: { averageValue: '25' } } },
      ],
      conditions: [
        { type: 'AbleToScale', status: 'True', reason: 'SucceededRescale' },
        {
          type: 'ScalingActive',
          status: 'True',
          reason: 'ValidMetricFound',
          message: 'the HPA was able to successfully calculate a replica count from pods metric packets',
        },
        { type: 'ScalingLimited', status: 'False', reason: 'DesiredWithinRange' },
        { type: 'ScaledToZero', status: 'False', reason: 'NotScaledToZero' },
      ],
    });
  });
});
