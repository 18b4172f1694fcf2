/** An address as one label: `10-244-0-5`, `fd00--5`. */
export function labelOf(address: string): string {
  return address.replaceAll(/[.:]/g, '-');
}

/** The address that a label spells; `undefined` where it spells none. */
export function addressOfLabel(label: string): string | undefined {
  return ipv4(label.replaceAll('-', '.')) ?? ipv6(label.replaceAll('-', ':'));
}

/** The address that a name below `in-addr.arpa` or `ip6.arpa` stands for. */
export function addressOfReverseName(name: string): string | undefined {
  if (!name.endsWith('.arpa')) return undefined;
  const [, family, ...digits] = name.split('.').reverse();
  if (family === 'in-addr') return ipv4(digits.join('.'));
  return family === 'ip6' && digits.length === 32 ? ipv6(digits.join('').replaceAll(/.{4}(?=.)/g, '$&:')) : undefined;
}

/** The text, where it is an IPv4 address. */
export function ipv4(text: string): string | undefined {
  const parts = text.split('.');
  return parts.length === 4 && parts.every((part) => /^(0|[1-9]\d{0,2})$/.test(part) && Number(part) < 256)
    ? text
    : undefined;
}

/** An IPv6 address in its shortest form, which is the API's. */
export function ipv6(text: string): string | undefined {
  return /^[\da-f:]+$/i.test(text) ? URL.parse(`http://[${text}]`)?.hostname.slice(1, -1) : undefined;
}
