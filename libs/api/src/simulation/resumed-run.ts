import type { Milliseconds } from '@orrery/runtime';
import { type Annotations, parseJson } from './simulation-annotations.ts';

/** The annotation of a sandbox or container with which our kubelet has a simulated runtime recreate what a restored pod's status describes. */
export const resumeKey = 'orrery.dev/resume';

export interface ResumedSandbox {
  readonly ips: readonly string[];
}

export interface ResumedContainer {
  readonly id: string;
  readonly imageRef: string;
  readonly startedAt: Milliseconds;
  /** Of a container that has terminated. */
  readonly exit?: {
    readonly finishedAt: Milliseconds;
    readonly exitCode: number;
    readonly reason: string;
    readonly message: string;
  };
}

/** A sandbox has its pod's annotations, so this may be any user's text. */
export function resumedSandbox(annotations: Annotations): ResumedSandbox | undefined {
  const { ips } = Object(parseJson(annotations[resumeKey]));
  return Array.isArray(ips) && ips.every((ip) => typeof ip === 'string') ? { ips } : undefined;
}

export function resumedContainer(annotations: Annotations): ResumedContainer | undefined {
  return parseJson(annotations[resumeKey]) as ResumedContainer | undefined;
}

/** Key of a simulated runtime's verbose status: the uids, with commas, of the pods that have state which their status does not show. */
export const statefulPodsKey = 'statefulPods';
