import type { Component } from '../plan/components.ts';

const typed = (type: string, description: string) => ({ type, description });
const closed = (properties: object) => ({ type: 'object', additionalProperties: false, properties });
const named = { type: 'object', required: ['name'] };

const image = closed({
  repository: typed('string', "Default: the program's name in the registry."),
  tag: typed('string', 'Default: that of the last orrery deployment images.'),
});

const fields = {
  enabled: typed('boolean', 'Whether the component is installed.'),
  replicas: { ...typed('integer', 'For storage, use orrery deployment scale-storage.'), minimum: 0 },
  files: { ...typed('object', 'The files of its Secret, by name.'), additionalProperties: { type: 'string' } },
  liveFiles: {
    ...typed('object', 'The files that it takes without a restart, by name.'),
    additionalProperties: { type: 'string' },
  },
  resources: typed('object', 'Of each container, merged with the default requests.'),
  env: { ...typed('array', 'Added to each container. ORRERY_SET_* variables change settings.'), items: named },
  nodeSelector: typed('object', 'Of its pods.'),
  tolerations: typed('array', 'Of its pods.'),
  affinity: typed('object', 'Of its pods, merged with the default rules.'),
  topologySpreadConstraints: typed('array', 'Of its pods.'),
  priorityClassName: typed('string', 'Of its pods.'),
};

const volumeFields = {
  storageClassName: typed('string', "Of its PVCs. Default: the chart's."),
  storageSize: typed('string', 'Of its PVCs. Default: 4Gi.'),
};

/** The JSON Schema of the chart's values, by which Helm rejects a misspelled one. */
export function valuesSchema(components: readonly Component[]): object {
  return {
    $schema: 'http://json-schema.org/draft-07/schema#',
    ...closed({
      global: typed('object', 'Helm sets it for a subchart.'),
      registry: typed('string', "The host and path in front of the images' names."),
      imagePullSecrets: { ...typed('array', 'Of all pods.'), items: named },
      imagePullPolicy: { enum: ['', 'Always', 'IfNotPresent', 'Never'] },
      storageClassName: typed('string', "Of all PVCs. Default: the cluster's default class."),
      nodeFolder: typed('string', 'The host directory of real nodes.'),
      serviceMonitors: typed('boolean', 'Also install ServiceMonitors, for the Prometheus operator.'),
      components: closed(Object.fromEntries(components.map((one) => [one.name, componentSchema(one)]))),
    }),
  };
}

function componentSchema({ programs, isDurable }: Component): object {
  const images = closed(Object.fromEntries(programs.map((program) => [program, image])));
  return closed({ ...fields, ...(programs.length === 1 ? { image } : { images }), ...(isDurable && volumeFields) });
}
