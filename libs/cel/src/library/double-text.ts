/** A double as Go's `strconv.FormatFloat(x, 'g', -1, 64)` writes it: `1`, `0.5`, `1e+06`, `+Inf`. */
export function doubleText(value: number): string {
  if (Number.isNaN(value)) return 'NaN';
  if (!Number.isFinite(value)) return value > 0 ? '+Inf' : '-Inf';
  if (Object.is(value, -0)) return '-0';
  const [mantissa = '', exponent = '0'] = value.toExponential().split('e');
  const power = Number(exponent);
  if (power >= -4 && power < 6) return String(value);
  return `${mantissa}e${power < 0 ? '-' : '+'}${String(Math.abs(power)).padStart(2, '0')}`;
}

/** Go's `%.2f` of a finite number. */
export function fixedText(value: number, precision: number): string {
  const size = Math.abs(value);
  const digits = size < 1e21 ? size.toFixed(Math.min(precision, 100)) : `${BigInt(size)}${precision > 0 ? '.' : ''}`;
  // JavaScript rounds an exact half up, Go to the even digit.
  const isHalf = (size * 2 ** (precision + 1)) % 2 === 1;
  const rounded = isHalf ? digits.replace(/[13579]$/, (odd) => String(Number(odd) - 1)) : digits;
  return (value < 0 ? '-' : '') + rounded.padEnd(rounded.indexOf('.') + 1 + precision, '0');
}

/** The same for the locale en-US: `1,500.00`. */
export function groupedText(value: number, precision: number): string {
  if (!Number.isFinite(value)) return String(value).replace('Infinity', '∞');
  return fixedText(value, precision).replace(/\d+/, (whole) => whole.replace(/\B(?=(\d{3})+$)/g, ','));
}

/** Go's `%e` for that locale: `1.500000×10⁰³`. */
export function scientificText(value: number): string {
  if (!Number.isFinite(value)) return groupedText(value, 0);
  const [mantissa = '', exponent = ''] = value.toExponential(6).split('e');
  const power = exponent
    .slice(1)
    .padStart(2, '0')
    .replace(/\d/g, (digit) => '⁰¹²³⁴⁵⁶⁷⁸⁹'.charAt(Number(digit)));
  return `${mantissa}×10${exponent.startsWith('-') ? '⁻' : ''}${power}`;
}
