import type { ManifestDocument } from '@orrery/manifests';
import { isOfCertManager } from './cert-manager.ts';
import { crdOf, planInstallation } from './installation.ts';
import { inNamespace } from './sample-namespace.ts';
import { usableSamples, withoutNulls } from './samples.ts';
import { ExploreError, type ManifestObject, manifestId, type Scenario, type Step } from './scenario.ts';

interface ScenarioSources {
  /** What the project deploys. Its custom resources are the samples only if there are no others. */
  readonly deployed: readonly ManifestDocument[];
  readonly given: readonly ManifestDocument[];
  readonly written: readonly Step[];
  /** For the objects of `given` and `written` that name none. */
  readonly namespace: string;
  readonly serviceAccount: string | undefined;
}

/** Divides the user's objects into the installation and the steps. Throws `ExploreError`. */
export function planScenario(
  sources: ScenarioSources,
): Pick<Scenario, 'steps' | 'installation' | 'serviceAccount' | 'notes'> {
  const { deployed, namespace } = sources;
  const crds = [...deployed, ...sources.given];
  const place = (object: ManifestObject) => inNamespace(object, namespace, crds);
  const given = sources.given.map(({ object, origin }) => ({ object: place(object), origin }));
  const written = sources.written.map((step) => ({
    ...step,
    objects: step.objects.map((object) => place(step.action === 'apply' ? withoutNulls(object, crds) : object)),
  }));
  const isSample = ({ object }: ManifestDocument) =>
    crdOf(object, crds) && !(deployed.length > 0 && isOfCertManager(object));
  const samples = written.length > 0 ? [] : (given.some(isSample) ? given : deployed).filter(isSample);
  const { objects, notes } = usableSamples(samples, crds);
  if (written.length + objects.length === 0) {
    const advice =
      deployed.length > 0
        ? 'pass sample objects with --manifests, or --steps FILE'
        : 'pass CRDs and sample objects with --manifests, or --steps FILE, or run this in a kubebuilder project with config/samples';
    throw new ExploreError([`there is nothing to do: ${advice}`, ...notes].join('\n'));
  }
  const steps = withDeletion(written.length > 0 ? written : [{ name: 'create', action: 'apply', objects }], crds);
  const others = [...deployed, ...given].filter((document) => !samples.includes(document));
  if (namespace !== 'default')
    notes.push(`Objects without a namespace go to ${namespace}, which the operator watches.`);
  return { steps, notes, ...planInstallation(others, steps, sources.serviceAccount) };
}

/** Steps that never delete go on to delete their custom resources, and to create them again as they first were. */
function withDeletion(steps: readonly Step[], documents: readonly ManifestDocument[]): readonly Step[] {
  const applied = steps.flatMap(({ action, objects }) => (action === 'apply' ? objects : []));
  const custom = applied.filter((object) => object.metadata.name && crdOf(object, documents));
  const objects = [...Map.groupBy(custom, manifestId).values()].flatMap((versions) => versions.slice(0, 1));
  if (objects.length === 0 || steps.some(({ action }) => action === 'delete')) return steps;
  return [...steps, { name: 'delete', action: 'delete', objects }, { name: 'create again', action: 'apply', objects }];
}
