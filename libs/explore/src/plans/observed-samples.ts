import type { ApiObject } from '@orrery/api/objects';
import { crdOf } from '../scenario/installation.ts';
import { isManifestOf } from '../scenario/samples.ts';
import type { ManifestObject, Scenario } from '../scenario/scenario.ts';
import { type Content, contentOf, manifestWith } from '../updates/sample-content.ts';
import type { Schema } from '../updates/sample-values.ts';
import type { ObservedStep } from './calm-runs.ts';

/** A custom resource as the baseline has it after a step. */
export interface ObservedSample {
  /** Only its type and name. */
  readonly object: ManifestObject;
  readonly step: number;
  readonly content: Content;
  readonly schema: Schema;
  /** Where the step has changed objects. */
  readonly namespaces: readonly string[];
}

/** The first sample of each CRD, after the step that creates it. */
export function observedSamples(scenario: Scenario, calm: readonly ObservedStep[]): ObservedSample[] {
  const applied = scenario.steps.flatMap(({ action, objects }, step) =>
    action === 'apply' ? objects.map((object) => ({ object, step })) : [],
  );
  return applied
    .filter(({ object }, at) => applied.findIndex((other) => other.object.kind === object.kind) === at)
    .flatMap(({ object, step }) => observedSample(scenario, calm, object, step) ?? []);
}

export function observedSample(
  { steps, installation }: Scenario,
  calm: readonly ObservedStep[],
  manifest: ManifestObject,
  step: number,
): ObservedSample | undefined {
  const stored: ApiObject | undefined = calm[step]?.objects.find(({ object }) =>
    isManifestOf(manifest, object),
  )?.object;
  const version =
    stored && crdOf(stored, installation)?.spec.versions.find(({ name }) => stored.apiVersion.endsWith(`/${name}`));
  if (!stored || !version) return undefined;
  const schema = (version.schema?.openAPIV3Schema ?? {}) as Schema;
  const namespaces = [...new Set(calm[step]?.objects.flatMap(({ object }) => object.metadata.namespace || []))].sort();
  return {
    namespaces,
    object: manifestWith(stored),
    step,
    content: contentOf(stored, steps.slice(0, step + 1)),
    schema,
  };
}

/** The part of a plan that begins right after the sample's step. */
export function after({ step }: ObservedSample) {
  return { from: step + 1, to: step, chances: [] };
}
