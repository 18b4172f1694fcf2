import { deviceClassResourcePrefix, extendedClaimAnnotation } from '../devices/resource-claims-of-pod.ts';
import type { DeviceClass, Pod, ResourceClaim } from '../generated/kinds.ts';
import { Quantity } from '../quantity/quantity.ts';
import { type Amounts, addAmounts, excessOf, maxAmounts, noAmounts, withoutZeros } from './amounts.ts';
import { objectCountName, one } from './object-count-evaluator.ts';
import { podEvaluator } from './pod-evaluator.ts';
import type { QuotaEvaluator, QuotaWrite } from './quota-evaluator.ts';

const countName = objectCountName({ group: 'resource.k8s.io', resource: 'resourceclaims' });
const devicesSuffix = '.deviceclass.resource.k8s.io/devices';
/** The most that one claim can be allocated, and so what `allocationMode: All` is charged. */
const allocatedDevicesMax = 32;

/** The other objects on which the usage of a ResourceClaim depends. */
export interface ClaimSurroundings {
  deviceClasses(): readonly DeviceClass[];
  pod(namespace: string, name: string): Pod | undefined;
  claims(namespace: string): readonly ResourceClaim[];
}

/** ResourceClaims, and the devices that they may get: by DeviceClass, and as the extended resources that the class stands for. */
export class ResourceClaimEvaluator implements QuotaEvaluator {
  constructor(private readonly surroundings: ClaimSurroundings) {}

  matchingResources(names: readonly string[]): string[] {
    const extended = this.surroundings
      .deviceClasses()
      .filter(({ spec }) => spec.extendedResourceName !== undefined)
      .flatMap(({ metadata, spec }) => extendedNames(metadata.name, spec.extendedResourceName));
    return names.filter((name) => name === countName || name.endsWith(devicesSuffix) || extended.includes(name));
  }

  handles({ subresource }: QuotaWrite): boolean {
    return subresource === '';
  }

  usage(claim: ResourceClaim, now: number): Amounts {
    const classes = this.surroundings.deviceClasses();
    const usage = new Map([[countName, one]]);
    let extended = noAmounts;
    for (const [className, count] of devicesByClass(claim)) {
      usage.set(className + devicesSuffix, count);
      const explicit = classes.find(({ metadata }) => metadata.name === className)?.spec.extendedResourceName;
      extended = addAmounts(extended, new Map(extendedNames(className, explicit).map((name) => [name, count])));
    }
    const pod = this.chargedPod(claim);
    return addAmounts(usage, withoutZeros(excessOf(extended, pod ? podEvaluator.usage(pod, now) : noAmounts)));
  }

  matchesScope(): boolean {
    return false;
  }

  missing(): undefined {
    return undefined;
  }

  /** The pod whose requests have been charged for these devices already. A pod covers one claim: the one that its status names, or else its oldest. */
  private chargedPod(claim: ResourceClaim): Pod | undefined {
    const { namespace = '', name } = claim.metadata;
    const owner = extendedResourceOwner(claim);
    const pod = owner && this.surroundings.pod(namespace, owner.name);
    if (pod === undefined || pod.metadata.uid !== owner?.uid) return undefined;
    const named = pod.status?.extendedResourceClaimStatus?.resourceClaimName;
    if (named !== undefined) return named === name ? pod : undefined;
    const hasOlder = this.surroundings
      .claims(namespace)
      .some((other) => extendedResourceOwner(other)?.uid === owner.uid && ageKey(other) < ageKey(claim));
    return hasOlder ? undefined : pod;
  }
}

/** The worst case: of a request's alternatives the largest for each class. */
function devicesByClass({ spec }: ResourceClaim): Amounts {
  return (spec.devices?.requests ?? [])
    .map(({ exactly, firstAvailable = [] }) =>
      [...firstAvailable, ...(exactly ? [exactly] : [])]
        .map(({ deviceClassName, allocationMode, count = 1 }): Amounts => {
          return new Map([[deviceClassName, Quantity.of(allocationMode === 'All' ? allocatedDevicesMax : count)]]);
        })
        .reduce(maxAmounts, noAmounts),
    )
    .reduce(addAmounts, noAmounts);
}

/** Every class is an extended resource under its own name, and under `explicit` if it has one. */
function extendedNames(className: string, explicit: string | undefined): string[] {
  return [deviceClassResourcePrefix + className, ...(explicit ? [explicit] : [])].map((name) => `requests.${name}`);
}

function extendedResourceOwner({
  metadata,
}: ResourceClaim): { readonly name: string; readonly uid: string } | undefined {
  if (metadata.annotations?.[extendedClaimAnnotation] !== 'true') return undefined;
  return metadata.ownerReferences?.find(
    ({ controller, apiVersion, kind }) => controller && apiVersion === 'v1' && kind === 'Pod',
  );
}

function ageKey({ metadata }: ResourceClaim): string {
  return `${metadata.creationTimestamp} ${metadata.name}`;
}
