import type { EtcdConfig } from '@orrery/apiserver';
import {
  type ClusterCertificates,
  clusterLayout,
  defaultsOf,
  planCluster,
  type ServicePlan,
  shapeOf,
} from '@orrery/cluster';
import type { TestClusterOptions } from './test-cluster-options.ts';
import { testRetention } from './test-recording.ts';
import { testSpecOf } from './test-spec.driver.ts';

export interface TestClusterFacts {
  readonly nodes: readonly string[];
  readonly certificates: ClusterCertificates;
  /** HTTPS ports of the API servers, one each; empty: nothing listens, neither there nor on the nodes. */
  readonly apiPorts: readonly number[];
  /** Where objects are kept instead of in storage members. */
  readonly etcd?: EtcdConfig;
  /** The data directory of nodes with real containers. Default: they are simulated. */
  readonly root?: string | undefined;
}

/** The services of `orrery up --bus memory`, but for what the options say. */
export function planTestCluster(
  options: TestClusterOptions,
  { nodes, certificates, apiPorts, etcd, root }: TestClusterFacts,
): ServicePlan[] {
  const { apiServers = 1, addOns, volumeProvisioner } = options;
  const containers = root === undefined ? 'simulated' : 'runc';
  const specified = shapeOf({ ...testSpecOf(options), containers, hostPaths: defaultsOf({ containers }).hostPaths });
  const hasLogCollector = options.logCollector || options.services?.includes('log-collector');
  const shape = {
    ...specified,
    nodes,
    apiPort: apiPorts[0] ?? 0,
    etcd,
    addOns,
    volumeProvisioner,
    runsLocalBinaries: options.run !== undefined,
    controlApi: true,
    recorder: testRetention,
    logCollector: hasLogCollector ? specified.logCollector : undefined,
    without: [...(specified.without ?? []), ...(isWanted('kubelet', options) ? [] : ['metrics-server'])],
  };
  return planCluster(shape, clusterLayout(root ?? '/orrery'), certificates, options.moreServices)
    .filter(({ service, definition }) => definition !== undefined || isWanted(service, options))
    .map((plan) => adapted(plan, options, apiPorts.length > 0))
    .flatMap((plan) => (plan.service === 'apiserver' ? replicas(plan, apiServers, apiPorts) : [plan]));
}

function isWanted(service: ServicePlan['service'], { services, recorder = false }: TestClusterOptions): boolean {
  const isNamed = services?.includes(service);
  if (service === 'log-collector') return true;
  return service === 'recorder' ? recorder || isNamed === true : (isNamed ?? true);
}

/** No sockets and no grace period for namespaces unless asked for, and the settings that the test wants. */
function adapted(plan: ServicePlan, options: TestClusterOptions, sockets: boolean) {
  const { settings = {} } = options;
  switch (plan.service) {
    case 'apiserver':
      return withSettings(
        plan,
        sockets ? {} : { https: undefined },
        testSharing(),
        podRules(options),
        settings[plan.service],
      );
    case 'controller-manager':
      return withSettings(plan, { namespaceDeletionGracePeriodMs: 0 }, settings[plan.service]);
    case 'container-runtime':
      return withSettings(plan, sockets ? {} : { streaming: undefined }, settings[plan.service]);
    case 'kubelet':
      return withSettings(plan, sockets ? {} : { https: undefined }, settings[plan.service]);
    case 'log-collector':
      return withSettings(plan, { serviceLogsFolder: undefined }, settings[plan.service]);
    default:
      return withSettings(plan, settings[plan.service]);
  }
}

/** `cluster.apply` creates the CRD of SimulatedPodRules when it needs it. Other clients, such as kubectl, need it from the start. */
function podRules(options: TestClusterOptions): { installsPodRules?: boolean } {
  const { addOns, https, run } = options;
  return addOns || ((https || run) && isWanted('kubelet', options)) ? {} : { installsPodRules: false };
}

/** So that the same tests can be run with objects passed as in separate processes. */
function testSharing(): { sharesObjects?: boolean } {
  const name = process.env.ORRERY_TEST_OBJECTS ?? 'shared';
  if (name !== 'shared' && name !== 'protobuf')
    throw new Error(`ORRERY_TEST_OBJECTS is shared or protobuf, not "${name}"`);
  return name === 'protobuf' ? { sharesObjects: false } : {};
}

function withSettings<Plan extends ServicePlan>(
  plan: Plan,
  ...overrides: readonly (Partial<Plan['settings']> | undefined)[]
): Plan {
  return { ...plan, settings: Object.assign({}, plan.settings, ...overrides) };
}

function replicas(
  plan: Extract<ServicePlan, { service: 'apiserver' }>,
  count: number,
  ports: readonly number[],
): ServicePlan[] {
  const others = Array.from({ length: count - 1 }, (_, index) => {
    const instance = `apiserver-${index + 2}`;
    const { https } = plan.settings;
    const port = ports[index + 1];
    const own = https && port !== undefined ? { ...https, port } : undefined;
    return { ...plan, unit: instance, instance, settings: { ...plan.settings, https: own } };
  });
  return [plan, ...others];
}
