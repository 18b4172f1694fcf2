export * from './ip-family.ts';
export * from './iptables-packet-filter.ts';
export * from './packet-filter.ts';
export * from './rule-keeper.ts';
