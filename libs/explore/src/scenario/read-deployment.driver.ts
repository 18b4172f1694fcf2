import { basename } from 'node:path';
import { missingBinary, resolveMapping } from '@orrery/cluster/image-mappings';
import { namespacesProblem } from '@orrery/container-runtime';
import type { ManifestDocument } from '@orrery/manifests';
import { errorMessage } from '@orrery/runtime';
import type { ImageMapping, RunMode } from '@orrery/service';
import { findOperator } from './find-operator.ts';
import { accountOf } from './installation.ts';
import { planDeployment } from './plan-deployment.ts';
import { type ChartOptions, renderManifests } from './render-manifests.driver.ts';
import { sampleNamespace } from './sample-namespace.ts';
import { type DeployedOperator, ExploreError, manifestId, operatorImage, type Scenario } from './scenario.ts';
import type { StepsFile } from './steps-file.driver.ts';

export interface DeployOptions extends ChartOptions, Pick<Scenario, 'containers'> {
  /** False: the user has asked for nothing, so the operator may also run on the host. */
  readonly isRequired: boolean;
  /** Empty: a kubebuilder project's. */
  readonly paths: readonly string[];
  /** `DEPLOYMENT` or `DEPLOYMENT/CONTAINER`. */
  readonly named: string | undefined;
  readonly mode: RunMode | 'auto' | undefined;
  readonly operands: readonly ImageMapping[];
}

export interface ReadDeployment {
  readonly deployed: DeployedOperator;
  readonly documents: readonly ManifestDocument[];
  /** `namespace/name`. */
  readonly serviceAccount: string;
  /** For samples that name none. */
  readonly namespace: string;
  /** The names of the container's. */
  readonly variables: readonly string[];
  readonly notes: readonly string[];
}

interface DeploymentInput {
  readonly options: DeployOptions;
  readonly command: readonly string[];
  readonly file: StepsFile;
  readonly mapping: ImageMapping;
  readonly whyPlain: string | undefined;
}

/** Throws `ManifestError` and `ExploreError`. */
export async function readDeployment(
  options: DeployOptions,
  command: readonly string[],
  file: StepsFile,
): Promise<ReadDeployment> {
  const { env = {} } = file;
  const [placeholder] = /\{(port|kubeconfig|certDir)\}/.exec([...command, ...Object.values(env)].join()) ?? [];
  if (placeholder || file.webhookPort)
    throw new ExploreError(
      `${placeholder ?? 'webhookPort'} is for an operator on the host: its pod has ports, credentials and certificates of its own`,
    );
  const mapping = mappingOf(command, env);
  const rendered = withLastDeployments(renderManifests(options.paths, options));
  const whyPlain = await plainReason(options);
  try {
    return deploymentIn(rendered, { options, command, file, mapping, whyPlain });
  } catch (error) {
    // The API server has yet to validate them.
    if (!(error instanceof TypeError)) throw error;
    throw new ExploreError(`an object in ${options.paths.join(', ')} is malformed: ${error.message}`);
  }
}

function deploymentIn(
  rendered: readonly ManifestDocument[],
  { options, command, file, mapping, whyPlain }: DeploymentInput,
): ReadDeployment {
  const { env = {} } = file;
  const operator = findOperator(rendered, {
    named: options.named,
    serviceAccount: file.serviceAccount,
    binary: basename(command[0] ?? ''),
  });
  const serviceAccount = accountOf(operator.deployment);
  if (file.serviceAccount && file.serviceAccount !== serviceAccount)
    throw new ExploreError(`serviceAccount is ${file.serviceAccount}, but the Deployment runs as ${serviceAccount}`);
  const { documents, ...planned } = planDeployment(rendered, operator, command);
  const others = rendered.filter(({ object }) => object.kind === 'Deployment' && object !== operator.deployment);
  return {
    deployed: { ...planned, mapping, mode: whyPlain ? 'plain' : 'namespaces' },
    documents,
    serviceAccount,
    namespace: sampleNamespace(operator, rendered, { command, env }),
    variables: operator.container.env?.map(({ name }) => name) ?? [],
    notes: [
      `${command[0]} runs as the container ${operator.container.name} of ${manifestId(operator.deployment)}, from ${options.paths.join(', ')}.`,
      ...(options.containers ? [] : others).map(
        ({ object }) =>
          `${manifestId(object)} is simulated, with any webhook that it serves, unless --run maps its image.`,
      ),
      ...(whyPlain ? [`Its pod shares the host's network (${whyPlain}), so trials run one at a time.`] : []),
    ],
  };
}

/** A later manifest of a Deployment replaces an earlier one, as with `kubectl apply`. */
function withLastDeployments(documents: readonly ManifestDocument[]): ManifestDocument[] {
  const last = new Map(documents.map(({ object }) => [manifestId(object), object]));
  return documents.filter(({ object }) => object.kind !== 'Deployment' || last.get(manifestId(object)) === object);
}

function mappingOf(command: readonly string[], env: ImageMapping['env']): ImageMapping {
  try {
    const mapping = resolveMapping(operatorImage, command, env);
    const problem = missingBinary(mapping);
    if (problem) throw new Error(problem);
    return mapping;
  } catch (error) {
    throw new ExploreError(errorMessage(error).replace(new RegExp(`(image )?${operatorImage}`), 'the operator'));
  }
}

/** `undefined` for namespaces mode. */
async function plainReason({ mode, containers }: DeployOptions): Promise<string | undefined> {
  if (containers) return undefined;
  const reason = mode === 'plain' ? '--run-mode plain' : (await namespacesProblem())?.message;
  if (reason && mode === 'namespaces') throw new ExploreError(`namespaces mode is not available: ${reason}`);
  return reason;
}
