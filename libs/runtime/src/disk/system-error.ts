/** Whether the operating system refused with that code (`ENOENT`, `ENOSPC`, …). */
export function hasCode(error: unknown, code: string): boolean {
  return typeof error === 'object' && error !== null && 'code' in error && error.code === code;
}

/** For a promise's `catch`: these codes give `undefined`, and all other errors are thrown again. */
export function ignoring(...codes: readonly string[]): (error: unknown) => undefined {
  return (error) => {
    if (codes.some((code) => hasCode(error, code))) return undefined;
    throw error;
  };
}
