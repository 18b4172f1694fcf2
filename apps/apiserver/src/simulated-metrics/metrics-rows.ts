import type { CustomResourceDefinition, ResourceInfo } from '@orrery/api';
import { metricsGroup, metricsResources, metricsVersions } from '@orrery/api/metrics';
import { definedResources } from '@orrery/custom-resource';
import type { ApiServerConfig } from '../config/api-server-config.ts';

const text = (description: string) => ({ type: 'string', description });
const usage = { type: 'object', description: 'CPU and memory usage.', additionalProperties: { type: 'string' } };
const containers = {
  type: 'array',
  description: 'The running containers.',
  items: { type: 'object', properties: { name: text('The name of the container.'), usage } },
};

/** The versions of the metrics API that this server serves itself. */
export function simulatedMetricsVersions(config: ApiServerConfig): string[] {
  return config.simulatedMetrics ? metricsVersions(config) : [];
}

/** The metrics API's rows of the resource table, for discovery and OpenAPI. */
export function metricsRows(config: ApiServerConfig): ResourceInfo[] {
  return simulatedMetricsVersions(config).flatMap((version) =>
    metricsResources.flatMap((resource) =>
      definedResources(definitionOf(resource, version)).map((row) => ({ ...row, verbs: resource.verbs })),
    ),
  );
}

function definitionOf(
  { name: plural, kind, namespaced }: (typeof metricsResources)[number],
  version: string,
): CustomResourceDefinition {
  const openAPIV3Schema = {
    type: 'object',
    description: `The resource usage of a simulated ${namespaced ? 'pod' : 'node'}.`,
    properties: {
      timestamp: text('When the usage was read, in cluster time.'),
      window: text('The interval that the usage stands for.'),
      ...(namespaced ? { containers } : { usage }),
    },
  };
  const names = { kind, plural, singular: kind.toLowerCase(), listKind: `${kind}List` };
  const versions = [{ name: version, served: true, storage: true, schema: { openAPIV3Schema } }];
  return {
    apiVersion: 'apiextensions.k8s.io/v1',
    kind: 'CustomResourceDefinition',
    metadata: {
      name: `${plural}.${metricsGroup}`,
      uid: `${plural}.${version}`,
      resourceVersion: '1',
      creationTimestamp: '',
    },
    spec: { group: metricsGroup, names, scope: namespaced ? 'Namespaced' : 'Cluster', versions },
    status: { acceptedNames: names, conditions: [{ type: 'Established', status: 'True' }] },
  };
}
