import { existsSync, readFileSync } from 'node:fs';
import { type ManifestDocument, ManifestError, readManifestPath } from '@orrery/manifests';
import { decodeText } from '@orrery/runtime';
import { isGoBinary } from './go-binary.driver.ts';
import { planScenario } from './plan-scenario.ts';
import type { DeployOptions, ReadDeployment } from './read-deployment.driver.ts';
import { ExploreError, type Scenario } from './scenario.ts';
import { readStepsFile, type StepsFile } from './steps-file.driver.ts';

export interface ScenarioInput extends Pick<Scenario, 'command' | 'timing' | 'containers'> {
  readonly manifests: readonly string[];
  readonly stepsFile: string | undefined;
  readonly replayFile: string | undefined;
  /** Left out: the operator runs on the host. */
  readonly deploy?: DeployOptions | undefined;
  readonly inheritedVariables?: readonly string[] | undefined;
}

const kubebuilderCrds = 'config/crd/bases';
const kubebuilderManifests = [
  kubebuilderCrds,
  'config/rbac/role.yaml',
  'config/rbac/leader_election_role.yaml',
  'config/webhook/manifests.yaml',
];
const kubebuilderSamples = 'config/samples';
const kubebuilderDeployment = 'config/default';

/** Throws `ManifestError` and `ExploreError`. */
export async function readScenario(input: ScenarioInput): Promise<Scenario> {
  return { ...(await placedScenario(input)), isGoBinary: await isGoBinary(input.command[0] ?? '') };
}

/** With the operator in its pod or on the host. */
async function placedScenario(input: ScenarioInput): Promise<Scenario> {
  const { deploy, stepsFile, manifests } = input;
  const written = stepsFile === undefined ? {} : readStepsFile(stepsFile);
  const file = { ...written, manifests: [...(written.manifests ?? []), ...manifests.flatMap(readManifestPath)] };
  if (input.containers && file.nodes === 0)
    throw new ExploreError(`--containers runc needs a node, but ${stepsFile} has nodes: 0`);
  if (deploy?.isRequired) return scenarioOf(input, file, await deploymentOf(input, file, deploy));
  if (!deploy || file.manifests.length > 0 || !existsSync(kubebuilderDeployment)) return scenarioOf(input, file);
  const chosen = await defaultDeployment(input, file, deploy);
  if (typeof chosen !== 'string') return scenarioOf(input, file, chosen);
  const onHost = scenarioOf(input, file);
  return {
    ...onHost,
    notes: [
      `The operator runs on the host, and not as with --deploy ${kubebuilderDeployment}: ${chosen}`,
      ...onHost.notes,
    ],
  };
}

/** Or else why not. A command line that was written for a process on the host keeps its meaning. */
async function defaultDeployment(
  input: ScenarioInput,
  file: StepsFile,
  deploy: DeployOptions,
): Promise<ReadDeployment | string> {
  if (input.command.length > 1) return 'its command has arguments';
  if (file.serviceAccount || file.webhookPort || Object.keys(file.env ?? {}).length > 0)
    return 'the steps file sets env, serviceAccount or webhookPort';
  try {
    const deployment = await deploymentOf(input, file, deploy);
    const variable = deployment.variables.find((name) => input.inheritedVariables?.includes(name));
    if (variable) return `the Deployment would override your ${variable}`;
    if (deployment.namespace !== 'default' && namesDefaultNamespace(input, file))
      return 'the Deployment does not watch the namespace default, which the steps or the plan name';
    return deployment;
  } catch (error) {
    if (error instanceof ExploreError || error instanceof ManifestError) return error.message;
    throw error;
  }
}

function namesDefaultNamespace({ replayFile }: ScenarioInput, file: StepsFile): boolean {
  const plan = replayFile && existsSync(replayFile) ? decodeText(readFileSync(replayFile)) : '';
  return / default[/"]|"namespace": ?"default"/.test(JSON.stringify(file) + plan);
}

async function deploymentOf(
  { command, containers }: ScenarioInput,
  file: StepsFile,
  deploy: DeployOptions,
): Promise<ReadDeployment> {
  if (deploy.paths.length === 0 && !existsSync(kubebuilderDeployment))
    throw new ExploreError(
      `there is no ${kubebuilderDeployment}: pass the manifests with the operator's Deployment as --deploy`,
    );
  const { readDeployment } = await import('./read-deployment.driver.ts');
  return readDeployment(
    { ...deploy, containers, paths: deploy.paths.length > 0 ? deploy.paths : [kubebuilderDeployment] },
    command,
    file,
  );
}

function scenarioOf(
  { command, timing, deploy, containers, inheritedVariables }: ScenarioInput,
  file: StepsFile,
  deployment?: ReadDeployment,
): Scenario {
  const {
    env = {},
    always = [],
    ignore = [],
    nodes = 2,
    webhookPort = 9443,
    steps: written = [],
    manifests = [],
  } = file;
  const defaults = [...(deployment ? [] : kubebuilderManifests), ...(written.length > 0 ? [] : [kubebuilderSamples])];
  const deployed = deployment?.documents ?? [];
  // Some projects leave their CRDs to `make install`.
  const lacksCrds =
    deployment && ![...deployed, ...manifests].some(({ object }) => object.kind === 'CustomResourceDefinition');
  const planned = planScenario({
    deployed: [...(lacksCrds ? readExisting([kubebuilderCrds]) : []), ...deployed],
    given: manifests.length > 0 ? manifests : readExisting(defaults),
    written,
    namespace: deployment?.namespace ?? 'default',
    serviceAccount: deployment?.serviceAccount ?? file.serviceAccount,
  });
  return {
    ...{ command, timing, env, always, ignore, nodes, webhookPort, ...planned },
    containers,
    inheritedVariables,
    deployed: deployment?.deployed,
    operands: deploy?.operands ?? [],
    notes: [...(deployment?.notes ?? []), ...planned.notes],
  };
}

function readExisting(paths: readonly string[]): ManifestDocument[] {
  return paths.filter((path) => existsSync(path)).flatMap(readManifestPath);
}
