import { type CustomResourceDefinitionSpec, deepEqual } from '@orrery/api';
import { CelEnvironment, expressionsIn } from '@orrery/cel';
import type { Schema } from '../schema/schema-node.ts';

/** What an update may keep of the old CRD's rules, although the current release would reject it in a new CRD. */
export class StoredRules {
  readonly environment: CelEnvironment;

  constructor(private readonly old?: CustomResourceDefinitionSpec) {
    this.environment = CelEnvironment.kubernetes.forNewExpressions(expressionsIn(old));
  }

  /** The rules of an unchanged schema are exempt from the cost limits: estimates differ between versions. */
  hasSchema(schema: Schema): boolean {
    return this.old?.versions.some((version) => deepEqual(version.schema?.openAPIV3Schema, schema)) ?? false;
  }
}
