import { invalidValue } from '../../errors/field-error.ts';
import { isEnabled } from '../../release/current-release.ts';
import type { ApiObject } from '../../resource/resource-type.ts';
import type { KindRules } from '../kind-rules.ts';

const suffix = '.static.k8s.io';
const text = `names ending with "${suffix}" are reserved for static manifest-based configurations and cannot be managed via the API`;

/** The same rules, with the names of manifest-based admission configuration reserved. */
export function reservingStaticNames<T extends ApiObject>(rules: KindRules<T>): KindRules<T> {
  return {
    ...rules,
    validate: (object, old, requested) => {
      const findings = rules.validate?.(object, old, requested) ?? [];
      if (old || !isReserved(object) || !isEnabled('ManifestBasedAdmissionControlConfig')) return findings;
      return [...findings, invalidValue('metadata.name', object.metadata.name, text)];
    },
    warnings: (object, old) => [
      ...(rules.warnings?.(object, old) ?? []),
      ...(isReserved(object) ? [`metadata.name: ${text}`] : []),
    ],
  };
}

function isReserved({ metadata: { name = '' } }: ApiObject): boolean {
  return name.endsWith(suffix) && isEnabled('staticAdmissionNamesAreReserved');
}
