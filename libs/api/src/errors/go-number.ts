/** Go's `%v` for a float64. */
export function goFloat(value: number): string {
  if (value === 0 || (Math.abs(value) >= 1e-4 && Math.abs(value) < 1e6)) return String(value);
  return value.toExponential().replace(/(?<=e.)\d$/, '0$&');
}
