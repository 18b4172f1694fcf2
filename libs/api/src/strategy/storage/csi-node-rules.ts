import { duplicateValue, type FieldError, invalidTexts, invalidValue, required } from '../../errors/field-error.ts';
import type { CSINode } from '../../generated/kinds.ts';
import type { CSINodeDriver } from '../../generated/storage-v1.ts';
import { isEnabled } from '../../release/current-release.ts';
import { qualifiedNameErrors } from '../../selectors/label-format.ts';
import { validateImmutableObject } from '../internal-value/internal-value.ts';
import type { KindRules } from '../kind-rules.ts';
import { validateNonNegative } from '../object-meta/object-meta-validation.ts';
import { repeatsIn } from '../repeats.ts';
import { validateCsiDriverName } from './volume-source-validators.ts';

const nodeIdLengthMax = 256;

export const csiNodeRules: KindRules<CSINode> = {
  allowsUnconditionalUpdate: false,

  validate: ({ spec }) => {
    const drivers = spec.drivers ?? [];
    const repeats = repeatsIn(drivers, ({ name }) => name);
    return drivers.flatMap((driver, i) => validateDriver(driver, repeats.has(i), `spec.drivers[${i}]`));
  },
  validateUpdate: ({ spec }, old) => {
    const known = new Map((old.spec.drivers ?? []).map((driver) => [driver.name, driver]));
    return (spec.drivers ?? []).flatMap((driver) => {
      const before = known.get(driver.name);
      return before
        ? validateImmutableObject(
            'storage.v1.CSINodeDriver',
            immutablePart(driver),
            immutablePart(before),
            'spec.drivers',
          )
        : [];
    });
  },
};

/** How many volumes a driver can attach changes with what else is attached to the node. */
function immutablePart(driver: CSINodeDriver): CSINodeDriver {
  const { allocatable: _, ...rest } = driver;
  return isEnabled('MutableCSINodeAllocatableCount') ? rest : driver;
}

function validateDriver(driver: CSINodeDriver, repeated: boolean, at: string): FieldError[] {
  const { name, nodeID = '', allocatable } = driver;
  const topologyKeys = driver.topologyKeys ?? [];
  const findings = validateCsiDriverName(name, `${at}.name`);
  if (nodeID === '') findings.push(required(`${at}.nodeID`));
  if (nodeID.length > nodeIdLengthMax) {
    findings.push(invalidValue(`${at}.nodeID`, nodeID, `must be ${nodeIdLengthMax} characters or less`));
  }
  findings.push(...validateNonNegative(allocatable?.count ?? 0, `${at}.allocatable.count`));
  if (repeated) findings.push(duplicateValue(`${at}.name`, name));
  const repeatedKeys = repeatsIn(topologyKeys);
  for (const [i, key] of topologyKeys.entries()) {
    if (key === '') findings.push(required(at));
    if (repeatedKeys.has(i)) findings.push(duplicateValue(at, key));
    findings.push(...invalidTexts(at, key, qualifiedNameErrors(key)));
  }
  return findings;
}
