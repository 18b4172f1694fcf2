import { ORRERY_VERSION } from '@orrery/service';
import { type Choices, type Component, nodeHost, replicasOf } from '../plan/components.ts';
import type { Part } from '../plan/configuration.ts';
import { baseVariables, objectsOf } from './manifests.ts';
import { monitorsOf } from './monitors.ts';
import { yamlOf } from './yaml-of.ts';

/** Words that stand in the objects for Helm's expressions, which are no YAML values. */
const expressions = {
  REPLICAS: '{{ .replicas | int }}',
  NODE_FOLDER: '{{ $.Values.nodeFolder | quote }}',
  CHECKSUM: '{{ .files | toJson | sha256sum | quote }}',
  FILES: '{{ range $name, $text := .files }}\n  {{ $name | quote }}: {{ $text | b64enc | quote }}\n  {{- end }}',
};

const defaults = `# Written by \`orrery deployment write\`, whose values.yaml holds the components with their keys.
${yamlOf({ registry: baseVariables.registry, nodeFolder: baseVariables.nodeFolder })}# ServiceMonitors, for the Prometheus operator.
serviceMonitors: false
# By name, each with \`enabled\`, \`replicas\` and \`files\`.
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
    'templates/NOTES.txt': `{{ if not .Values.components }}{{ fail "${missing}" }}{{ end }}The kubeconfig is beside values.yaml.\n`,
    ...Object.fromEntries(components.map((component) => [`templates/${component.name}.yaml`, templateOf(component)])),
  };
}

export function chartValues(parts: readonly Part[], choices: Choices): object {
  const entries = parts.map(({ component: { name }, files }) => [
    name,
    { enabled: true, replicas: replicasOf(name, choices).length, files },
  ]);
  return { registry: choices.registry, nodeFolder: choices.nodeFolder, components: Object.fromEntries(entries) };
}

function templateOf(component: Component): string {
  const { name } = component;
  const secret = { apiVersion: 'v1', kind: 'Secret', metadata: { name }, type: 'Opaque', data: 'FILES' };
  // Pods start again when their files change, as they do by the hash in the name of Kustomize's Secret.
  const annotations = { 'checksum/config': 'CHECKSUM' };
  const variables = { replicas: 'REPLICAS', registry: 'REGISTRY', nodeFolder: 'NODE_FOLDER', annotations };
  const objects = withExpressions([...(name === nodeHost ? [] : [secret]), ...objectsOf(component, variables)]);
  const monitoring = withExpressions(monitorsOf(component, variables));
  const monitors = monitoring && `{{- if $.Values.serviceMonitors }}\n---\n${monitoring}{{- end }}\n`;
  return `{{- with index .Values.components "${name}" }}{{- if .enabled }}\n${objects}${monitors}{{- end }}{{- end }}\n`;
}

function withExpressions(objects: readonly object[]): string {
  return yamlOf(...objects)
    .replace(
      new RegExp(Object.keys(expressions).join('|'), 'g'),
      (word) => expressions[word as keyof typeof expressions],
    )
    .replace(/REGISTRY(\S+)/g, (_, rest) => `{{ print $.Values.registry "${rest}" | quote }}`);
}
