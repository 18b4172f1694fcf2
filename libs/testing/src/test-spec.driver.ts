import { pathToFileURL } from 'node:url';
import {
  type ClusterSpec,
  checkReferences,
  fitToMode,
  loadUserServices,
  logFields,
  mapFields,
  readSpec,
  writtenSpec,
} from '@orrery/cluster';
import { selfContained } from '@orrery/cluster/user-files';
import type { TestClusterOptions } from './test-cluster-options.ts';

/**
 * Reads the option `config`. Its fields become the defaults of the options for the same thing, and `config` keeps the others, with the contents of their
 * files, for the plan and for snapshots. Throws `UsageError`.
 */
export async function withConfigRead(options: TestClusterOptions): Promise<TestClusterOptions> {
  const { config, from, disks } = options;
  if (config === undefined) return options;
  const written =
    typeof config === 'string' ? readSpec(config) : writtenSpec(config, '.', () => 'startCluster: config');
  const { spec, warnings } = written.locating({}, () => {
    checkReferences({ ...written.spec, nodes: options.nodes ?? from?.content.nodes.length ?? written.spec.nodes });
    return fitToMode('test', written.spec);
  });
  for (const warning of warnings) process.emitWarning(`startCluster: ${warning}`, 'ClusterConfigWarning');
  const { nodes, startTime, userServices, kubernetesVersion: version, featureGates, ...others } = spec;
  const defaults = {
    version,
    featureGates,
    ...(!from && { nodes, startTime: disks ? undefined : startTime }),
    moreServices: userServices && (await loadUserServices(userServices, (file) => import(pathToFileURL(file).href))),
    // The same file is to give the same cluster as with `orrery up`.
    addOns: true,
    logCollector: logFields.some((field) => field in spec) || undefined,
  };
  return { ...defined(defaults), ...defined(options), config: selfContained(others, '.') };
}

/** The specification of a cluster whose `config` has been read. */
export function testSpecOf(options: TestClusterOptions): ClusterSpec {
  const { config, version, featureGates, controllers, storageReplicas, simulatedBackends, runStrict, otlpEndpoint } =
    options;
  const chosen = {
    kubernetesVersion: version,
    featureGates,
    controllers: controllers && [...controllers],
    storageReplicas,
    simulatedBackends,
    runStrict,
    otlpEndpoint,
  };
  return { controllers: ['*'], ...(typeof config === 'object' && config), ...mapFields(chosen) };
}

function defined<T extends object>(options: T): Partial<T> {
  return Object.fromEntries(Object.entries(options).filter(([, value]) => value !== undefined)) as Partial<T>;
}
