import {
  ConfigMap,
  Deployment,
  type Draft,
  Namespace,
  NetworkPolicy,
  Pod,
  Secret,
  Service,
  ServiceAccount,
} from '@orrery/api';
import type { TestCluster, TestClusterOptions } from '@orrery/testing';
import { scenarios } from '../../test/controllers/controller-scenarios.ts';
import { deployment } from '../../test/support/deployment.fixture.ts';
import { loopbackDns, nodeNetworkServices } from '../../test/support/obedient-machine.ts';
import { busyServer } from './busy-server.ts';
import { busyVolumes } from './busy-volumes.ts';
import { busyWaysIn } from './busy-ways-in.ts';

/** A cluster, and something that gives its services work. */
export interface BusyCluster {
  readonly name: string;
  readonly options: TestClusterOptions;
  work(cluster: TestCluster): Promise<void>;
}

/** Longer than a controller takes from its start to the end of its work. */
const workTime = '1s';
/** Longer than a node takes to renew its lease. */
const leaseTime = '15s';
const namespace = 'default';
const shopKey = { namespace, name: 'shop' };
const labels = { app: 'shop' };

/** Takes all that pods can get from the API. */
const shop: Draft<Pod> = {
  metadata: { ...shopKey, labels },
  spec: {
    containers: [
      {
        name: 'web',
        image: 'hello:1',
        // A pod with a script gets its token at its start.
        command: ['sh', '-c', 'sleep infinity'],
        envFrom: [{ secretRef: { name: 'shop' } }],
        volumeMounts: [{ name: 'settings', mountPath: '/settings' }],
      },
    ],
    volumes: [{ name: 'settings', configMap: { name: 'shop' } }],
  },
};

const tooLarge: Draft<Pod> = {
  metadata: { namespace, name: 'large' },
  spec: { containers: [{ name: 'web', image: 'hello:1', resources: { requests: { cpu: '1000' } } }] },
};

/** A pod from its start to its end, beside one that nobody has room for. */
async function runPods(cluster: TestCluster): Promise<void> {
  const { api } = cluster;
  await cluster.settle(
    Promise.all([
      api.create(NetworkPolicy, { metadata: shopKey, spec: { podSelector: {} } }),
      api.create(Secret, { metadata: shopKey, stringData: { password: 'secret' } }),
      api.create(ConfigMap, { metadata: shopKey, data: { colour: 'green' } }),
      api.create(Service, { metadata: shopKey, spec: { selector: labels, ports: [{ port: 80 }] } }),
    ]),
  );
  await cluster.settle(Promise.all([api.create(Pod, shop), api.create(Pod, tooLarge)]));
  await cluster.waitFor(Pod, shopKey, (pod) => pod?.status.phase === 'Running');
  await cluster.settle(api.create(Namespace, { metadata: { name: 'office' }, spec: {} }));
  await cluster.settle(api.delete(Pod, shopKey));
  await cluster.waitFor(Pod, shopKey, (pod) => pod === undefined);
}

/** A deployment from its start to its end: a new image, fewer pods, none. */
async function runDeployment(cluster: TestCluster): Promise<void> {
  const { api } = cluster;
  const key = { namespace, name: 'hello' };
  const rolledOut = ({ metadata, spec, status }: Deployment) =>
    status.observedGeneration === metadata.generation &&
    status.updatedReplicas === spec.replicas &&
    status.availableReplicas === spec.replicas &&
    status.replicas === spec.replicas;
  const settled = () => cluster.waitFor(Deployment, key, (found) => found !== undefined && rolledOut(found));
  await cluster.settle(api.create(Deployment, deployment(key.name, 2)));
  await settled();
  for (const next of [deployment(key.name, 2, 'hello:2'), deployment(key.name, 1, 'hello:2')]) {
    const { spec } = next;
    await cluster.settle(api.patch(Deployment, key, { type: 'merge', body: { spec } }));
    await settled();
  }
  await cluster.settle(api.delete(Deployment, key, { propagationPolicy: 'Foreground' }));
  await cluster.waitFor(Deployment, key, (found) => found === undefined);
}

async function runEverything(cluster: TestCluster): Promise<void> {
  await runPods(cluster);
  await runDeployment(cluster);
  await cluster.time.advance(leaseTime);
}

/** Without the other controllers, which the clusters below have: their start takes most of the time. */
function controlPlane(controller: string): TestClusterOptions {
  return {
    services: ['storage', 'apiserver', 'controller-manager'],
    controllers: [controller, 'serviceaccount-controller'],
  };
}

/**
 * The scenario of each controller, and a whole cluster with pods: as it is, and with its objects encrypted, where followers of the registry log
 * have to watch an API server. `encryptionPath`: an `EncryptionConfiguration`.
 */
export function busyClusters(encryptionPath: string): BusyCluster[] {
  const moreServices = [...nodeNetworkServices, loopbackDns];
  const encryption = { path: encryptionPath };
  return [
    ...Object.entries(scenarios).map(([name, { cluster: options, given, lifetime = workTime }]) => ({
      name,
      options: options !== undefined && 'services' in options ? options : { ...controlPlane(name), ...options },
      work: async (cluster: TestCluster) => {
        // A scenario is one controller's work: the others must not be quicker than its objects.
        await cluster.stop('controller-manager-1');
        await cluster.settle(given(cluster.api, cluster));
        await cluster.start('controller-manager-1');
        await cluster.time.advance(lifetime);
      },
    })),
    busyWaysIn(encryptionPath),
    busyServer(),
    busyVolumes(encryptionPath),
    { name: 'pods', options: { moreServices }, work: runEverything },
    {
      name: 'encrypted pods',
      options: { moreServices, settings: { apiserver: { encryption } } },
      work: runPods,
    },
  ];
}

/** Pods need it. */
export function defaultAccount(cluster: TestCluster): Promise<unknown> {
  return cluster.waitFor(ServiceAccount, { namespace, name: 'default' }, (account) => account !== undefined);
}
