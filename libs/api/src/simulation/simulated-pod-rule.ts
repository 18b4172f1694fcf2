import type { LabelSelector } from '../generated/kinds.ts';
import { type ApiObject, resourceType } from '../resource/resource-type.ts';
import type { ProbeFailures, ScriptedWaiting } from './scripted-failures.ts';
import type { ExecResponse, HttpResponse } from './scripted-responses.ts';

/** Selects containers. All given fields must match; in texts `*` stands for any characters. */
export interface SimulatedPodMatch {
  /** The pod's namespace; `*` is a wildcard. */
  namespace?: string;
  /** The pod's name; `*` is a wildcard. */
  name?: string;
  /** Selects by the pod's labels. */
  labelSelector?: LabelSelector;
  /** Any owner of the pod, direct or not: its ReplicaSet, that one's Deployment, the custom resource that owns it. */
  owner?: { kind?: string; name?: string };
  /** With or without registry and tag. */
  image?: string;
  /** Init containers other than sidecars are selected only by this. */
  container?: string;
}

/** Durations are written as `250ms`, `3s`, `1m30s`. docs/guides/simulated-pods.md describes each field. */
export interface SimulatedPodRuleSpec {
  /** All fields must match; `{}` selects every container. */
  match: SimulatedPodMatch;
  /** Delays the next start by this duration. */
  startDelay?: string;
  /** Fails the next start with this message. */
  startError?: string;
  /** The container does not start, and reports this state. */
  waiting?: ScriptedWaiting;
  /** `false`: never ready, with or without a probe. */
  ready?: boolean;
  /** Ready only after this duration. */
  readyAfter?: string;
  /** `false`: liveness and startup probes fail. */
  live?: boolean;
  /** These probes fail with this output. */
  probeFailures?: ProbeFailures;
  /** Exits with this code in place of running its command. */
  exitCode?: number;
  /** Or `never`. */
  exitAfter?: string;
  /** Exits as `OOMKilled`. */
  oomKilled?: boolean;
  /** Exits while its restart count is below this. */
  crashes?: number;
  /** Or `never`. */
  stopDelay?: string;
  /** Lines that it logs. */
  logs?: string[];
  /** Cycles through `logs` at this interval. */
  logEvery?: string;
  /** What metrics, eviction and limits see. */
  usage?: { cpu?: string | number; memory?: string | number; ephemeralStorage?: string | number };
  /** The results of commands, by prefix. */
  exec?: ExecResponse[];
  /** The responses to probes, port forwarding and other pods. */
  http?: HttpResponse[];
  /** No `NotRun` warning or failure. */
  allowSimulated?: boolean;
  /** A container of a mapped image exits with 127 if its `command` has another name than the binary. */
  requireProgram?: boolean;
}

/** Says how the simulated containers that it selects behave. Cluster-scoped. */
export interface SimulatedPodRule extends ApiObject {
  /** Which containers it selects, and what they do. */
  spec: SimulatedPodRuleSpec;
}

export const SimulatedPodRule = resourceType<SimulatedPodRule>('simulation.orrery.dev', 'v1', 'simulatedpodrules');
