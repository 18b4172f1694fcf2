import type { ManifestDocument } from '@orrery/manifests';
import type { Milliseconds } from '@orrery/runtime';
import type { ImageMapping, RunMode } from '@orrery/service';

export type ManifestObject = ManifestDocument['object'];

/** Something that a user does. */
export interface Step {
  readonly name: string;
  /** `patch` is a JSON merge patch. */
  readonly action: 'apply' | 'patch' | 'delete';
  readonly objects: readonly ManifestObject[];
  /** CEL that has to hold when the operator is at rest. */
  readonly check?: string | undefined;
}

export interface Timing {
  /** The operator is at rest after so long without a request, an event or CPU use. */
  readonly quietPeriod: Milliseconds;
  /** How long it may wait on a timer of its own before its next change. */
  readonly requeueWait: Milliseconds;
  /** For its start, and for each step. */
  readonly timeout: Milliseconds;
}

/** Replaces the image of the operator's container, which may be a placeholder, or also that of sidecars and operands. */
export const operatorImage = 'orrery.invalid/operator:explored';

/** An operator that runs as the pod of its Deployment. */
export interface DeployedOperator {
  /** Of the Deployment. */
  readonly namespace: string;
  readonly name: string;
  readonly mapping: ImageMapping;
  readonly mode: RunMode;
  /** The container's ports that webhooks are sent to. */
  readonly webhookPorts: readonly number[];
  /** `name.namespace` of its Services. */
  readonly hostnames: readonly string[];
  /** The Secrets that a pod with webhooks mounts. The operator may write its certificate into one. */
  readonly servingSecrets: readonly string[];
  /** The `manifestId` of its Deployment, webhook configurations and certificates. */
  readonly ownObjects: readonly string[];
}

/** All that a trial needs to know of the user's input. */
export interface Scenario {
  readonly command: readonly string[];
  /** `orrery go-clock` could build it. */
  readonly isGoBinary?: boolean;
  readonly env: Readonly<Record<string, string>>;
  /** The names of the user's variables that the operator gets besides those of toolchains. */
  readonly inheritedVariables?: readonly string[] | undefined;
  /** Left out: the operator is a process of the host. */
  readonly deployed?: DeployedOperator | undefined;
  /** Other images that run a local binary. No snapshot has their state. */
  readonly operands: readonly ImageMapping[];
  /** Pods run their real images. Left out: they are simulated. */
  readonly containers?: 'runc' | undefined;
  /** What was chosen or left out, for the user. */
  readonly notes: readonly string[];
  /** What exists before the operator starts. */
  readonly installation: readonly ManifestDocument[];
  readonly serviceAccount: { readonly namespace: string; readonly name: string };
  readonly steps: readonly Step[];
  /** CEL that has to hold after each write of the operator. */
  readonly always: readonly string[];
  /** Wildcards over `Kind namespace/name field.path`. */
  readonly ignore: readonly string[];
  /** Left out: the default of test clusters. */
  readonly kubernetesVersion?: string | undefined;
  readonly nodes: number;
  readonly webhookPort: number;
  readonly timing: Timing;
}

/** The exploration cannot go on, because of its input or because the operator does not start. */
export class ExploreError extends Error {
  override readonly name = 'ExploreError';

  constructor(
    message: string,
    /** The operator's port was taken, perhaps by its copy in a parallel trial. */
    readonly isPortConflict = false,
  ) {
    super(message);
  }
}

/** Its pods have state that no snapshot holds. */
export function hasRealOperands({ operands, containers }: Scenario): boolean {
  return operands.length > 0 || containers !== undefined;
}

/** Equal for two manifests of one object. */
export function manifestId({ kind, metadata }: ManifestObject): string {
  return `${kind} ${metadata.namespace || 'default'}/${metadata.name}`;
}

export function namespaceOf({ metadata }: Pick<ManifestObject, 'metadata'>): string {
  return metadata.namespace || 'default';
}

/** By its name: the Deployment's and a hash, cut to 58 characters, and five random ones. */
export function isPodOf({ name }: DeployedOperator, pod: string): boolean {
  const prefix = `${name}-`.slice(0, 58);
  return pod.startsWith(prefix) && /^([4-9bcdfv-z]*-?)[^-aeiou]{5}$/.test(pod.slice(prefix.length));
}

export function userOf({ serviceAccount: { namespace, name } }: Scenario): string {
  return `system:serviceaccount:${namespace}:${name}`;
}
