import { ORRERY_VERSION } from '@orrery/service';
import {
  type Choices,
  type Component,
  components,
  controlPlaneOf,
  liveLabel,
  liveSecretOf,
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

/** The start of `COMPONENT/kustomization.yaml`, which is the user's. */
export const ownOverlay = `# Add your patches here: orrery deployment write keeps this file.\n${kustomization({ resources: ['config'] })}`;

/** Beside the files of its Secret, which Kustomize reads only below it. */
export function generatedOverlayOf(component: string): string {
  return `${component}/config/kustomization.yaml`;
}

/** A component's files, by path below a deployment's folder. */
export function inConfigFolder(component: string, files: Files): Files {
  return Object.fromEntries(Object.entries(files).map(([file, text]) => [`${component}/config/${file}`, text]));
}

/** By path below a deployment's folder, where `bases` holds `baseFiles`: a generated overlay for each part, one for all, and one for the monitors. */
export function overlayFiles(parts: readonly Part[], choices: Choices): Files {
  const { namespace, registry } = choices;
  const all = parts.map(({ component }) => component);
  const monitors = all.filter(isMonitored).map(({ name }) => `../bases/monitoring/monitors/${name}`);
  const exporterImage = { name: `${localRegistry}/${exporterProgram}`, newName: `${registry}/${exporterProgram}` };
  return {
    ...Object.assign({}, ...parts.map((part) => overlayOf(part, choices))),
    'kustomization.yaml': kustomization({ resources: all.map(({ name }) => name) }),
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

function overlayOf({ component, files, liveFiles }: Part, choices: Choices): Files {
  const { name, onNode, programs, tag = ORRERY_VERSION } = component;
  const nodes = { name: 'nodes', hostPath: { path: choices.nodeFolder } };
  const kind = workloadKindOf(component);
  const patch = { apiVersion: 'apps/v1', kind, metadata: { name }, spec: { template: { spec: { volumes: [nodes] } } } };
  const options = { disableNameSuffixHash: true, labels: { [liveLabel]: name } };
  const secrets = [
    { name, files: Object.keys(files) },
    { name: liveSecretOf(name), files: Object.keys(liveFiles), options },
  ];
  return {
    ...inConfigFolder(name, { ...files, ...liveFiles }),
    [generatedOverlayOf(name)]: kustomization({
      resources: [`../../bases/${name}`],
      namespace: choices.namespace,
      replicas: [{ name, count: replicasOf(name, choices).length }],
      images: programs.map((program) => ({
        name: `${localRegistry}/${program}`,
        newName: `${choices.registry}/${program}`,
        newTag: tag,
      })),
      ...(onNode && { patches: [{ patch: yamlOf(patch) }] }),
      ...(name !== nodeHost && { secretGenerator: secrets }),
    }),
  };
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
