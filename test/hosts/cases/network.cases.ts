import type { ThreeHosts } from './three-hosts.ts';

export function networkCases(_hosts: ThreeHosts): void {}
