import {
  type Choices,
  type Component,
  components,
  controlPlaneOf,
  localRegistry,
  nodeHost,
  replicasOf,
} from '../plan/components.ts';
import type { Part } from '../plan/configuration.ts';
import { baseVariables, objectsOf, singleObjects, workloadKindOf } from './manifests.ts';
import { exporterProgram, monitorsOf } from './monitors.ts';
import { rulesAndBoards } from './rules-and-boards.ts';
import { yamlOf } from './yaml-of.ts';

type Files = Record<string, string>;

const notice = '# Written by `npm run manifests` from libs/deploy.\n';

/** By path below `k8s-manifests`: the base and the monitors of each component, the overlays, and the rules and boards. They lack only the Secrets. */
export function baseFiles(all = components): Files {
  const files = {
    ...Object.assign({}, ...all.map((one) => folderOf(one.name, objectsOf(one, baseVariables)))),
    'overlays/dev/kustomization.yaml': topologyOverlay('dev'),
    'overlays/ha/kustomization.yaml': topologyOverlay('ha'),
    ...folderOf('overlays/single', singleObjects()),
    ...folderOf('monitoring', rulesAndBoards()),
    ...Object.assign({}, ...all.filter(isMonitored).map(monitorBase)),
  };
  return Object.fromEntries(Object.entries(files).map(([path, text]) => [path, notice + text]));
}

/** By path below a deployment's folder, where `bases` holds `baseFiles`: an overlay for each part, one for all, and one for the monitors. */
export function overlayFiles(parts: readonly Part[], choices: Choices): Files {
  const { namespace, topology, registry } = choices;
  // The overlay of a topology contains NATS.
  const overlays = choices.nats ? [] : [`bases/overlays/${topology}`];
  const controlPlane = parts.filter(
    ({ component }) => !choices.nats && controlPlaneOf(topology).some(({ name }) => name === component.name),
  );
  const others = parts.filter((part) => !controlPlane.includes(part)).map(({ component }) => component.name);
  const monitors = parts
    .map(({ component }) => component)
    .filter(isMonitored)
    .map(({ name }) => `../bases/monitoring/monitors/${name}`);
  const exporterImage = { name: `${localRegistry}/${exporterProgram}`, newName: `${registry}/${exporterProgram}` };
  return {
    ...Object.assign({}, ...parts.map((part) => overlayOf(part, choices))),
    'kustomization.yaml': kustomization({
      resources: [...overlays, ...others],
      ...adaptation(controlPlane, choices, ({ name }) => `${name}/config`),
    }),
    'monitors/kustomization.yaml': kustomization({ namespace, resources: monitors, images: [exporterImage] }),
  };
}

function isMonitored({ name }: Component): boolean {
  return name !== nodeHost;
}

function monitorBase(component: Component): Files {
  return folderOf(`monitoring/monitors/${component.name}`, monitorsOf(component, baseVariables));
}

function topologyOverlay(topology: Choices['topology']): string {
  const names = controlPlaneOf(topology).map(({ name }) => name);
  return kustomization({
    resources: names.map((name) => `../../${name}`),
    replicas: names.map((name) => ({ name, count: replicasOf(name, { topology, nodes: 0 }).length })),
  });
}

function overlayOf(part: Part, choices: Choices): Files {
  const { name, onNode } = part.component;
  const nodes = { name: 'nodes', hostPath: { path: choices.nodeFolder } };
  const kind = workloadKindOf(part.component);
  const patch = { apiVersion: 'apps/v1', kind, metadata: { name }, spec: { template: { spec: { volumes: [nodes] } } } };
  return {
    ...Object.fromEntries(Object.entries(part.files).map(([file, text]) => [`${name}/config/${file}`, text])),
    [`${name}/kustomization.yaml`]: kustomization({
      resources: [`../bases/${name}`],
      replicas: [{ name, count: replicasOf(name, choices).length }],
      ...(onNode && { patches: [{ patch: yamlOf(patch) }] }),
      ...adaptation([part], choices, () => 'config'),
    }),
  };
}

/** The namespace, the images and the Secrets of some parts. */
function adaptation(
  parts: readonly Part[],
  { namespace, registry }: Choices,
  configOf: (component: Component) => string,
): object {
  const images = parts
    .flatMap(({ component }) => component.programs)
    .map((program) => ({ name: `${localRegistry}/${program}`, newName: `${registry}/${program}` }));
  const secretGenerator = parts
    .map(({ component, files }) => ({
      name: component.name,
      files: Object.keys(files).map((file) => `${configOf(component)}/${file}`),
    }))
    .filter(({ files }) => files.length > 0);
  return { namespace, ...(registry !== localRegistry && { images }), secretGenerator };
}

function folderOf(path: string, objects: readonly object[]): Files {
  return {
    [`${path}/kustomization.yaml`]: kustomization({ resources: ['manifests.yaml'] }),
    [`${path}/manifests.yaml`]: yamlOf(...objects),
  };
}

function kustomization(fields: object): string {
  return yamlOf({ apiVersion: 'kustomize.config.k8s.io/v1beta1', kind: 'Kustomization', ...fields });
}
