import type { Container, Deployment } from '@orrery/api/objects';
import type { ManifestDocument } from '@orrery/manifests';
import { accountOf, ofKind } from './installation.ts';
import { ExploreError } from './scenario.ts';

export interface OperatorContainer {
  readonly deployment: Deployment;
  readonly container: Container;
}

export interface OperatorHints {
  /** `DEPLOYMENT` or `DEPLOYMENT/CONTAINER`. */
  readonly named: string | undefined;
  /** `namespace/name`. */
  readonly serviceAccount: string | undefined;
  /** The base name of the user's binary. */
  readonly binary: string;
}

const operatorName = /operator|manager|controller/;
const companionName = /(webhooks?|admission|cainjector|cert-controller|proxy|exporter|apiserver|dashboard)$/;

/** The container that the user's binary backs. Throws `ExploreError` unless there is exactly one. */
export function findOperator(
  documents: readonly ManifestDocument[],
  { named, serviceAccount, binary }: OperatorHints,
): OperatorContainer {
  const all = ofKind<Deployment>(documents, 'Deployment').flatMap((deployment) =>
    (deployment.spec?.template?.spec?.containers ?? []).map((container) => ({ deployment, container })),
  );
  if (all.length === 0) throw new ExploreError('the manifests have no Deployment for the operator');
  const preferences: ((one: OperatorContainer) => boolean)[] = [
    ({ deployment }) => accountOf(deployment) === serviceAccount,
    ({ container }) => container.command?.[0]?.split('/').at(-1) === binary,
    ({ deployment }) => !companionName.test(deployment.metadata.name),
    ({ container }) => !companionName.test(container.name),
    ({ container }) => container.name === binary,
    ({ container }) => operatorName.test(container.name),
    ({ deployment }) => operatorName.test(deployment.metadata.name),
  ];
  const [only, another] = preferences.reduce(
    (left, isPreferred) => (left.some(isPreferred) ? left.filter(isPreferred) : left),
    all.filter((one) => [undefined, one.deployment.metadata.name, nameOf(one)].includes(named)),
  );
  if (only && !another) return only;
  const problem = only
    ? 'several containers may be the operator'
    : `the manifests have no Deployment or container ${named}`;
  throw new ExploreError(`${problem}: pass --deployment with one of ${all.map(nameOf).join(', ')}`);
}

function nameOf({ deployment, container }: OperatorContainer): string {
  return `${deployment.metadata.name}/${container.name}`;
}
