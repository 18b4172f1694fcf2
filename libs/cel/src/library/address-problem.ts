import { parseIpAddress } from '@orrery/api/objects';

/** Why the text is no IP address, in the words of Go's `netip`. */
export function addressProblem(text: string): string {
  const separator = /[.:%]/.exec(text)?.[0];
  const unknown = separator === '%' ? 'missing IPv6 address' : 'unable to parse IP';
  const problem = separator === '.' ? ipv4Problem(text) : separator === ':' ? ipv6Problem(text) : unknown;
  return `ParseAddr(${JSON.stringify(text)}): ${problem}`;
}

/** The same for a CIDR. */
export function cidrProblem(text: string): string {
  const slash = text.lastIndexOf('/');
  const [address, bits] = [text.slice(0, slash), text.slice(slash + 1)];
  const heading = `netip.ParsePrefix(${JSON.stringify(text)})`;
  if (slash < 0) return `${heading}: no '/'`;
  if (parseIpAddress(address) === undefined) return `${heading}: ${addressProblem(address)}`;
  return `${heading}: ${/^[1-9]\d*$/.test(bits) ? 'prefix length out of range' : `bad bits after slash: ${JSON.stringify(bits)}`}`;
}

function ipv4Problem(text: string, field = 1): string {
  const [, digits = '', rest = ''] = /^(\d*)(.*)$/s.exec(text) ?? [];
  if (/^0./.test(digits)) return 'IPv4 field has octet with leading zero';
  if (Number(digits) > 255) return 'IPv4 field has value >255';
  if (rest === '') return 'IPv4 address too short';
  if (!rest.startsWith('.')) return at('unexpected character', rest);
  if (digits === '' || rest === '.') return at('IPv4 field must have at least one digit', rest);
  return field === 4 ? 'IPv4 address too long' : ipv4Problem(rest.slice(1), field + 1);
}

function ipv6Problem(text: string): string {
  let hasGap = text.startsWith('::');
  let rest = text.replace(/^::|%.*/gs, '');
  for (let field = 1; field <= 8; field += 1) {
    const [, digits = '', colons = '', after = ''] = /^(\p{AHex}*)(:{0,2})(.*)$/su.exec(rest) ?? [];
    if (digits.length > 4) return at('each group must have 4 or less digits', rest);
    if (digits === '') return at('each colon-separated field must have at least one digit', rest);
    if (colons === '' && after !== '')
      return after.startsWith('.') ? ipv4Problem(rest) : at('unexpected character, want colon', after);
    if (colons === ':' && after === '') return at('colon must be followed by more characters', ':');
    if (colons === '::' && hasGap) return at('multiple :: in address', `:${after}`);
    if (after === '')
      return field < 8 ? 'address string too short' : 'the :: must expand to at least one field of zeros';
    hasGap ||= colons === '::';
    rest = after;
  }
  return at('trailing garbage after address', rest);
}

function at(problem: string, rest: string): string {
  return `${problem} (at ${JSON.stringify(rest)})`;
}
