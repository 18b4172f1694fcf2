import { UsageError } from '../cluster-plan/usage-error.ts';
import type { SpecField } from './cluster-spec.ts';

/** A field cannot have its value, beside the others or in the mode. */
export class SpecError extends UsageError {
  constructor(
    readonly field: SpecField,
    message: string,
  ) {
    super(message);
  }
}
