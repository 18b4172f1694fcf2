import type { ThreeHosts } from './three-hosts.ts';

export function workerCases(_hosts: ThreeHosts): void {}
