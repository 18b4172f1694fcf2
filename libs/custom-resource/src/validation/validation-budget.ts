/** Steps that the schema of one object may take. A step is one value checked against one schema: about a microsecond. */
export const validationStepsMax = 1_000_000;
/** What else counts as a step: so many characters read, or characters times instructions of a pattern. */
export const smallStepsPerStep = 100;
/** Steps between two pauses. */
export const sliceSteps = 5_000;

/** The schema and the object together make more work than the limit. */
export class ValidationTooCostlyError extends Error {
  override readonly name = 'ValidationTooCostlyError';

  constructor() {
    super(`validation against the schema exceeds the limit of ${validationStepsMax} steps`);
  }
}

/** Counts the work of validation, which grows with the product of an object's size and its schema's. */
export class ValidationBudget {
  private steps = 0;
  private pausedAt = 0;

  /** True once for each `sliceSteps`: it is time to pause. */
  endsSlice(): boolean {
    if (this.steps - this.pausedAt < sliceSteps) return false;
    this.pausedAt = this.steps;
    return true;
  }

  /** Throws `ValidationTooCostlyError`. */
  spend(steps: number): void {
    this.steps += steps;
    if (this.steps > validationStepsMax) throw new ValidationTooCostlyError();
  }
}
