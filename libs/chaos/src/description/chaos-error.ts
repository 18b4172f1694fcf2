/** A fault or an experiment is described wrongly, or cannot be carried out in this cluster. */
export class ChaosError extends Error {
  override readonly name = 'ChaosError';
}

export function messageOf(error: unknown): string {
  return (error as Partial<Error> | undefined)?.message ?? String(error);
}
