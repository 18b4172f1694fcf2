import { existsIn, hasReached, type KubernetesVersion } from '../version/versioned-fact.ts';
import { type FeatureGate, featureGates } from './feature-gates.ts';
import { missingGates } from './missing-gates.ts';
import { chosenVersion, type ReleaseChoice } from './release-choice.ts';
import { gatesSetByUser } from './versionless-data.ts';

/** One for each chosen gate that does not have its full effect. Throws `ReleaseChoiceError`. */
export function featureGateWarnings(choice: ReleaseChoice): string[] {
  const version = chosenVersion(choice);
  return gatesSetByUser(choice).flatMap(([name, isOn]) => warningOf(name, isOn, version) ?? []);
}

function warningOf(name: string, isOn: boolean, version: KubernetesVersion): string | undefined {
  const subject = `feature gate ${name}=${isOn}`;
  if (isOn && Object.hasOwn(missingGates, name))
    return `${subject} is ignored: Orrery has no such gate, so ${missingGates[name]}`;
  if (!Object.hasOwn(featureGates, name)) return `${subject} is ignored: Orrery has no such gate`;
  const gate: FeatureGate = featureGates[name as keyof typeof featureGates];
  if (!existsIn(gate, version)) return `${subject} is ignored: Kubernetes ${version} has no such gate`;
  if (!isOn && hasReached(version, gate.locked))
    return `${subject} is ignored: it is always on in Kubernetes ${version}`;
  return isOn && gate.isStoredOnly ? `${subject}: its fields are stored, but nothing acts on them` : undefined;
}
