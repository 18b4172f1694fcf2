import type { ThreeHosts } from './three-hosts.ts';

export function commandCases(_hosts: ThreeHosts): void {}
