import { ORRERY_VERSION } from '@orrery/service';

/** A part of a deployed cluster: one workload on Kubernetes. Images, manifests and the Compose file are made from this table. */
export interface Component {
  readonly name: string;
  /** The programs of one replica, each in a container from its own image. */
  readonly programs: readonly string[];
  /** Replicas are named `NAME-1`, `NAME-2`, … for good. */
  readonly isNumbered?: boolean;
  /** The data folder outlasts a replica. */
  readonly isDurable?: boolean;
  /** The port that others call, and who may: a component, or the whole cluster's, or anybody. */
  readonly serves?: { readonly port: number; readonly to: 'apiserver' | 'components' | 'anybody' };
  /** Replicas in the topology `ha`. Left out: one. */
  readonly haReplicas?: number;
}

export const ports = { bus: 4222, api: 6443, kubelet: 10_250 };
export const configFolder = '/etc/orrery';
export const dataFolder = '/var/lib/orrery';
export const userId = 65_532;

export const components: readonly Component[] = [
  { name: 'nats', programs: ['nats'], serves: { port: ports.bus, to: 'components' } },
  { name: 'storage', programs: ['storage'], isNumbered: true, isDurable: true, haReplicas: 3 },
  { name: 'apiserver', programs: ['apiserver'], serves: { port: ports.api, to: 'anybody' }, haReplicas: 3 },
  { name: 'controller-manager', programs: ['controller-manager'], haReplicas: 2 },
  { name: 'scheduler', programs: ['scheduler'], haReplicas: 2 },
  {
    name: 'node',
    programs: ['kubelet', 'container-runtime'],
    isNumbered: true,
    serves: { port: ports.kubelet, to: 'apiserver' },
  },
];

/** What a person chooses about a deployment. */
export interface Choices {
  readonly topology: 'dev' | 'ha';
  readonly nodes: number;
  readonly namespace: string;
  /** Where clients reach the API. */
  readonly server: URL;
}

/** Names of a component's replicas, where they are numbered or run by Compose. */
export function replicasOf(name: string, { topology, nodes }: Choices): string[] {
  const { haReplicas = 1 } = components.find((component) => component.name === name) ?? {};
  const usual = topology === 'ha' ? haReplicas : 1;
  return Array.from({ length: name === 'node' ? nodes : usual }, (_, index) => `${name}-${index + 1}`);
}

export function imageOf(program: string): string {
  return `orrery.local/${program}:${ORRERY_VERSION}`;
}

/** The programs of a replica share a network on Kubernetes. */
export function probePortOf({ programs }: Component, program: string): number {
  return 8080 + programs.indexOf(program);
}

/** A program's file in `configFolder`. Nodes have credentials of their own; other replicas share a file. */
export function configFileOf({ name }: Component, program: string, replica: string): string {
  if (name === 'nats') return 'nats.conf';
  return name === 'node' ? `${program}-${replica}.json` : `${program}.json`;
}
