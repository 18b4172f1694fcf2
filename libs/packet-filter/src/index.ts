export * from './batch-limit.ts';
export * from './flush-monitor.ts';
export * from './ip-family.ts';
export * from './iptables-packet-filter.ts';
export * from './packet-filter.ts';
export * from './remove-chains.ts';
export * from './rule-keeper.ts';
