import { existsSync } from 'node:fs';
import { type ManifestDocument, readManifestPath } from '@orrery/cluster/manifests';
import { crdOf, planInstallation } from './installation.ts';
import { ExploreError, manifestId, type Scenario, type Step } from './scenario.ts';
import { readStepsFile } from './steps-file.driver.ts';

export interface ScenarioInput extends Pick<Scenario, 'command' | 'timing'> {
  readonly manifests: readonly string[];
  readonly stepsFile: string | undefined;
}

const kubebuilderManifests = [
  'config/crd/bases',
  'config/rbac/role.yaml',
  'config/rbac/leader_election_role.yaml',
  'config/webhook/manifests.yaml',
];
const kubebuilderSamples = 'config/samples';

/** Throws `ManifestError` and `ExploreError`. */
export function readScenario({ command, timing, manifests, stepsFile }: ScenarioInput): Scenario {
  const file = stepsFile === undefined ? {} : readStepsFile(stepsFile);
  const { env = {}, always = [], ignore = [], nodes = 2, webhookPort = 9443, steps: written = [] } = file;
  const given = [...(file.manifests ?? []), ...manifests.flatMap(readManifestPath)];
  const defaults = [...kubebuilderManifests, ...(written.length > 0 ? [] : [kubebuilderSamples])];
  const documents = given.length > 0 ? given : defaults.filter((path) => existsSync(path)).flatMap(readManifestPath);
  const samples = written.length > 0 ? [] : documents.filter(({ object }) => crdOf(object, documents));
  if (written.length + samples.length === 0) {
    throw new ExploreError(
      `there is nothing to do: pass CRDs and sample objects with --manifests, or --steps FILE, or run this in a kubebuilder project with ${kubebuilderSamples}`,
    );
  }
  const create: Step = { name: 'create', action: 'apply', objects: samples.map(({ object }) => object) };
  const steps = withDeletion(written.length > 0 ? written : [create], documents);
  const others = documents.filter((document) => !samples.includes(document));
  const installed = planInstallation(others, steps, file.serviceAccount);
  return { command, timing, env, always, ignore, nodes, webhookPort, steps, ...installed };
}

/** Steps that never delete go on to delete their custom resources, and to create them again as they first were. */
function withDeletion(steps: readonly Step[], documents: readonly ManifestDocument[]): readonly Step[] {
  const applied = steps.flatMap(({ action, objects }) => (action === 'apply' ? objects : []));
  const custom = applied.filter((object) => object.metadata.name && crdOf(object, documents));
  const objects = [...Map.groupBy(custom, manifestId).values()].flatMap((versions) => versions.slice(0, 1));
  if (objects.length === 0 || steps.some(({ action }) => action === 'delete')) return steps;
  return [...steps, { name: 'delete', action: 'delete', objects }, { name: 'create again', action: 'apply', objects }];
}
