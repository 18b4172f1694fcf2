/** CoreDNS' default Corefile has one server block, for the root zone. Pods reach this server on port 53 too. */
export const serverLabels = ['dns://:53', '.'] as const;

const codeNames = ['NOERROR', 'FORMERR', 'SERVFAIL', 'NXDOMAIN', 'NOTIMP', 'REFUSED'];

/** `code` has four bits. */
export function rcodeLabel(code: number): string {
  return codeNames[code] ?? String(code);
}

/** Any other type is `other`, so that clients cannot add series. */
const typeNames = new Map([
  [1, 'A'],
  [2, 'NS'],
  [5, 'CNAME'],
  [6, 'SOA'],
  [12, 'PTR'],
  [15, 'MX'],
  [16, 'TXT'],
  [28, 'AAAA'],
  [33, 'SRV'],
  [65, 'HTTPS'],
  [251, 'IXFR'],
  [252, 'AXFR'],
  [255, 'ANY'],
]);

export function typeLabel(type: number | undefined): string {
  return (type !== undefined && typeNames.get(type)) || 'other';
}
