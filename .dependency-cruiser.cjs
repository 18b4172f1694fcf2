/** Layers: a file imports only from its own layer or from lower ones. The table stands in docs/internals/architecture.md. */
const layers = [
  ['libs/runtime', 'libs/proto'],
  ['libs/bus', 'libs/grpc'],
  [
    'libs/api',
    'libs/cel',
    'libs/certificates',
    'libs/custom-resource',
    'libs/raft',
    'libs/kv',
    'libs/bolt',
    'libs/cri',
    'libs/packet-filter',
  ],
  [
    'libs/service',
    'libs/client',
    'libs/controller',
    'libs/operator',
    'libs/registry-log',
    'libs/history',
    'libs/diagnosis',
    'libs/log-search',
    'libs/manifests',
    'libs/monitoring',
    'libs/chaos',
    'libs/control',
    'libs/nats-server',
  ],
  // Every app is a service but the command line.
  ['apps/(?!orrery/)[^/]+'],
  ['libs/cluster', 'libs/testing', 'libs/sim', 'libs/explore', 'libs/deploy'],
  ['apps/orrery'],
];

const folders = (from) => `^(${layers.slice(from).flat().join('|')})/`;

const layerRules = layers.slice(0, -1).map((layer, index) => ({
  name: `layer-${index}-imports-upwards`,
  comment: 'Only the same layer or a lower one may be imported.',
  severity: 'error',
  from: { path: `^(${layer.join('|')})/` },
  to: { path: folders(index + 1) },
}));

/** The directories of `apps/orrery/src`, lowest first. Types may come from any, as those of the launcher's verbs do. */
const launcherLayers = [
  'terminal',
  'command-line',
  'host',
  'options',
  'data-directory',
  'channels',
  'nodes',
  'launcher',
  'drivers',
  'commands',
  'other-tools',
];

const launcherRules = launcherLayers.map((layer, index) => ({
  name: `${layer}-imports-upwards`,
  comment: 'Only the same directory or an earlier one in the list may be imported.',
  severity: 'error',
  from: { path: `^apps/orrery/src/${layer}/`, pathNot: '\\.test\\.ts$' },
  to: {
    path: '^apps/orrery/src/',
    pathNot: `^apps/orrery/src/(${launcherLayers.slice(0, index + 1).join('|')})/`,
    ...(layer !== 'launcher' && { dependencyTypesNot: ['type-only'] }),
  },
}));

module.exports = {
  forbidden: [
    ...layerRules,
    ...launcherRules,
    {
      name: 'app-imports-app',
      comment: 'Services know each other only through the bus and the API.',
      severity: 'error',
      from: { path: `^(${layers[4].join('|')})/` },
      to: { path: '^apps/', pathNot: '^$1/' },
    },
    {
      name: 'past-the-front-door',
      comment: 'Another package is entered through its exports only.',
      severity: 'error',
      from: { path: '^((?:apps|libs)/[^/]+)/' },
      to: {
        path: '^(apps|libs)/[^/]+/src/',
        pathNot: [
          '^$1/',
          '^(apps|libs)/[^/]+/src/(index|basics|objects|yaml|simulation|http|tar|cri|etcd|nest|main|host-volumes)\\.ts$',
          '^libs/(proto/src/(chaos|otlp|csi|dra|device-plugin|plugin-registration)|api/src/(metrics|routing)|bus/src/jet-stream|client/src/https|service/src/version|grpc/src/plugins|control/src/import|testing/src/(trials|testcontainers)|cluster/src/(events|image-mappings|runtime-config|user-files))\\.ts$',
        ],
      },
    },
    {
      name: 'api-by-the-small-door',
      comment:
        'Strategies, defaults and OpenAPI are for API servers; the others load @orrery/api/objects, an eighth of it.',
      severity: 'error',
      from: {
        path: '^(apps|libs)/',
        pathNot: [
          '^(apps/apiserver|apps/kubelet/src/static-pods|libs/custom-resource|libs/api)/',
          '^libs/control/src/import/import-decoder\\.ts$',
          '^libs/explore/src/updates/sample-content\\.ts$',
          '^apps/orrery/src/commands/check/undecodable-fields\\.ts$',
          '^apps/dashboard/src/objects/sources/upstream-columns\\.ts$',
        ],
      },
      to: { path: '^libs/api/src/index\\.ts$' },
    },
    {
      name: 'no-circles',
      comment: 'Types may refer to each other; code may not.',
      severity: 'error',
      from: { pathNot: '/generated/' },
      to: { circular: true, viaOnly: { pathNot: '/generated/', dependencyTypesNot: ['type-only'] } },
    },
  ],
  options: {
    doNotFollow: { path: 'node_modules|/dist/|/generated/' },
    exclude: { path: '/dist/|/node_modules/(?!@orrery)' },
    includeOnly: '^(apps|libs|test)/',
    tsPreCompilationDeps: true,
    combinedDependencies: true,
    parser: 'swc',
    enhancedResolveOptions: { exportsFields: ['exports'], conditionNames: ['source', 'import', 'node', 'default'] },
  },
};
