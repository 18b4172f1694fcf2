import { ORRERY_VERSION } from '@orrery/service';
import { type Choices, type Component, liveLabel, liveSecretOf, nodeHost, replicasOf } from '../plan/components.ts';
import type { Part } from '../plan/configuration.ts';
import { valuesSchema } from './chart-schema.ts';
import { baseVariables, type ChartValue, objectsOf, type Variables } from './manifests.ts';
import { monitorsOf } from './monitors.ts';
import { yamlOf } from './yaml-of.ts';

const dataOf = (field: string) =>
  `{{ range $name, $text := .${field} }}\n  {{ $name | quote }}: {{ $text | b64enc | quote }}\n  {{- end }}`;

/** Words that stand in the objects for Helm's expressions, which are no YAML values. */
const expressions = {
  REPLICAS: '{{ .replicas | int }}',
  NODE_FOLDER: '{{ $.Values.nodeFolder | quote }}',
  CHECKSUM: '{{ .files | toJson | sha256sum | quote }}',
  LIVE_FILES: dataOf('liveFiles'),
  FILES: dataOf('files'),
};

const literal = (value: unknown) => JSON.stringify(JSON.stringify(value));
const merged = (field: string) => (usual: unknown) =>
  `merge (deepCopy (.${field} | default dict)) (fromJson ${literal(usual ?? {})})`;

/** Helm's pipelines for the values that are more than a field of the component, given what the base has. */
const pipelines: Partial<Record<ChartValue, (usual: unknown) => string>> = {
  affinity: merged('affinity'),
  resources: merged('resources'),
  env: (usual) => `concat (fromJsonArray ${literal(usual ?? [])}) (.env | default list)`,
  imagePullPolicy: () => '$.Values.imagePullPolicy',
  imagePullSecrets: () => '$.Values.imagePullSecrets',
  storageClassName: () => '.storageClassName | default $.Values.storageClassName',
  storageSize: (usual) => `.storageSize | default "${usual}"`,
};

const defaults = `# The values.yaml beside the chart holds the components with their keys. Keep your own values in a file of your own.
${yamlOf({ registry: baseVariables.registry, nodeFolder: baseVariables.nodeFolder })}# Each with a name.
imagePullSecrets: []
imagePullPolicy: ""
storageClassName: ""
# ServiceMonitors, for the Prometheus operator.
serviceMonitors: false
# By name; values.schema.json lists their fields.
components: {}
`;

/** A Helm chart of the same objects as the bases, by path. It holds no keys. */
export function chartFiles(components: readonly Component[]): Record<string, string> {
  const about = 'Kubernetes, each service in a pod of its own';
  const missing = 'no components: add --values FOLDER/values.yaml, which is beside the chart';
  return {
    'Chart.yaml': yamlOf({
      apiVersion: 'v2',
      name: 'orrery',
      description: about,
      version: ORRERY_VERSION,
      kubeVersion: '>=1.31.0-0',
    }),
    'values.yaml': defaults,
    'values.schema.json': `${JSON.stringify(valuesSchema(components), undefined, 2)}\n`,
    'templates/NOTES.txt': `{{ if not .Values.components }}{{ fail "${missing}" }}{{ end }}The kubeconfig is beside values.yaml.\n`,
    ...Object.fromEntries(components.map((component) => [`templates/${component.name}.yaml`, templateOf(component)])),
  };
}

export function chartValues(parts: readonly Part[], choices: Choices): object {
  const entries = parts.map(({ component: { name, programs, tag = ORRERY_VERSION }, files, liveFiles }) => {
    const images = { images: Object.fromEntries(programs.map((program) => [program, { tag }])) };
    const image = programs.length === 1 ? { image: { tag } } : images;
    return [name, { enabled: true, replicas: replicasOf(name, choices).length, ...image, files, liveFiles }];
  });
  return { registry: choices.registry, nodeFolder: choices.nodeFolder, components: Object.fromEntries(entries) };
}

/** Where the values of a component with so many programs have the image of one. */
export function imagePathOf(programCount: number, program: string): string[] {
  return programCount === 1 ? ['image'] : ['images', program];
}

function templateOf(component: Component): string {
  const { name } = component;
  const secret = { apiVersion: 'v1', kind: 'Secret', metadata: { name }, type: 'Opaque', data: 'FILES' };
  const live = { ...secret, metadata: { name: liveSecretOf(name), labels: { [liveLabel]: name } }, data: 'LIVE_FILES' };
  const used: string[] = [];
  const standIn = (pipeline: string) => `PIPELINE_${used.push(pipeline) - 1}`;
  const variables: Variables = {
    replicas: 'REPLICAS',
    registry: 'REGISTRY',
    nodeFolder: 'NODE_FOLDER',
    // Pods start again when their files change, as they do by the hash in the name of Kustomize's Secret.
    annotations: { 'checksum/config': 'CHECKSUM' },
    image: (_, program) => standIn(imagePipeline(component, program)),
    chosen: (value, usual) => standIn(pipelines[value]?.(usual) ?? `.${value}`),
  };
  const objects = withExpressions(
    [...(name === nodeHost ? [] : [secret, live]), ...objectsOf(component, variables)],
    used,
  );
  const monitoring = withExpressions(monitorsOf(component, variables), used);
  const monitors = monitoring && `{{- if $.Values.serviceMonitors }}\n---\n${monitoring}{{- end }}\n`;
  return `{{- with index .Values.components "${name}" }}{{- if .enabled }}\n${objects}${monitors}{{- end }}{{- end }}\n`;
}

function imagePipeline({ programs, tag = ORRERY_VERSION }: Component, program: string): string {
  const path = imagePathOf(programs.length, program).map((field) => `"${field}"`);
  const value = (field: string, usual: string) => `(dig ${path.join(' ')} "${field}" ${usual} .)`;
  return `print ${value('repository', `(print $.Values.registry "/${program}")`)} ":" ${value('tag', `"${tag}"`)}`;
}

/** A field whose pipeline is empty is left out. */
function withExpressions(objects: readonly object[], used: readonly string[]): string {
  return yamlOf(...objects)
    .replace(
      new RegExp(Object.keys(expressions).join('|'), 'g'),
      (word) => expressions[word as keyof typeof expressions],
    )
    .replace(/REGISTRY(\S+)/g, (_, rest) => `{{ print $.Values.registry "${rest}" | quote }}`)
    .replace(/^(.*)PIPELINE_(\d+)$/gm, (_, key, at) => `{{- with ${used[at]} }}\n${key}{{ toJson . }}\n{{- end }}`);
}
