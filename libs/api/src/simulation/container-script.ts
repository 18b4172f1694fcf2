import { type Milliseconds, parseDuration } from '@orrery/runtime';
import { type ProbeFailures, readProbeFailures, readWaiting, type ScriptedWaiting } from './scripted-failures.ts';
import { type ExecResponse, type HttpResponse, readExecResponses, readHttpResponses } from './scripted-responses.ts';
import { type Annotations, parseJson, scriptValues, simulationPrefix } from './simulation-annotations.ts';

/** What rules and the annotations `simulation.orrery.dev/<container>.<key>` make a container do. docs/guides/simulated-pods.md lists the keys. */
export interface ContainerScript {
  /** Ends by itself after that time; `never`: it runs on, also in a Job; `undefined` leaves it to the command. */
  readonly exitAfter: Milliseconds | 'never' | undefined;
  readonly exitCode: number | undefined;
  readonly oomKilled: boolean;
  /** How many first starts of the container end with `exitCode` (1 where not given); later ones run on. */
  readonly crashes: number | undefined;
  /** From the signal to the end; `never` waits for SIGKILL; `undefined` leaves it to the command. */
  readonly stopAfter: Milliseconds | 'never' | undefined;
  readonly startError: string | undefined;
  readonly waiting: ScriptedWaiting | undefined;
  readonly probeFailures: ProbeFailures | undefined;
  readonly startAfter: Milliseconds;
  readonly logLines: readonly string[];
  /** Time between two lines, which then repeat; `undefined` writes all at once, once. */
  readonly logEvery: Milliseconds | undefined;
  /** Probes fail before that time after the start; `never`: always. */
  readonly readyAfter: Milliseconds | 'never';
  /** The same for readiness alone, with or without a readiness probe; `undefined` leaves it to the probe. */
  readonly readinessAfter: Milliseconds | 'never' | undefined;
  /** False: liveness and startup probes fail. */
  readonly isLive: boolean;
  /** Memory that usage shows; over its limit, the container is killed. */
  readonly memoryBytes: number | undefined;
  /** Thousandths of a core that it would use without a limit. */
  readonly milliCores: number;
  /** Size of its writable layer. */
  readonly diskBytes: number;
  readonly processes: number;
  readonly exec: readonly ExecResponse[];
  readonly http: readonly HttpResponse[];
}

export function readContainerScript(container: string, annotations: Annotations): ContainerScript {
  const given = scriptValues(container, annotations);
  const value = (key: string) => (typeof given(key) === 'string' ? String(given(key)) : undefined);
  const time = (key: string) => parseTimeSpan(value(key));
  const timeOrNever = (key: string) => (value(key) === 'never' ? 'never' : time(key));
  const count = (key: string) => parseCount(value(key));
  const log = value('log');
  const exits = value('exit-code') !== undefined && !value('crashes');
  return {
    exitAfter: timeOrNever('exit-after') ?? (exits ? 0 : undefined),
    exitCode: count('exit-code'),
    oomKilled: value('oom-killed') === 'true',
    crashes: count('crashes'),
    stopAfter: timeOrNever('stop-after'),
    startError: value('start-error'),
    waiting: readWaiting(parseJson(given('waiting'))),
    probeFailures: readProbeFailures(parseJson(given('probe-failures'))),
    startAfter: time('start-after') ?? 0,
    logLines: log === undefined ? [] : log.split('\n'),
    logEvery: time('log-every') || undefined,
    readyAfter: value('ready') === 'false' ? 'never' : (timeOrNever('ready-after') ?? 0),
    readinessAfter: timeOrNever('readiness-after'),
    isLive: value('live') !== 'false',
    memoryBytes: count('memory-bytes'),
    milliCores: parseMilliCores(value('cpu')) ?? 10,
    diskBytes: count('disk-bytes') ?? 0,
    processes: count('processes') ?? 1,
    exec: readExecResponses(parseJson(given('exec'))),
    http: readHttpResponses(parseJson(given('http'))),
  };
}

/** Whether a state that begins `after` a container's start has begun when it has run for `ranFor`. */
export function hasBegun(after: Milliseconds | 'never' | undefined, ranFor: Milliseconds): boolean {
  return after !== 'never' && ranFor >= (after ?? 0);
}

/** What the pod's annotations say of its image pulls. */
export interface PullScript {
  readonly error: string | undefined;
  readonly duration: Milliseconds;
}

export function readPullScript(annotations: Annotations): PullScript {
  return {
    error: annotations[`${simulationPrefix}pull-error`],
    duration: parseTimeSpan(annotations[`${simulationPrefix}pull-duration`]) ?? 0,
  };
}

/** `250ms`, `3s`, `1m30s`; what is none of these counts as not given. */
function parseTimeSpan(text: string | undefined): Milliseconds | undefined {
  return text === undefined || text.startsWith('-') ? undefined : parseDuration(text);
}

function parseCount(text: string | undefined): number | undefined {
  return text !== undefined && /^\d+$/.test(text) ? Number(text) : undefined;
}

/** `250m`, `1.5`. */
function parseMilliCores(text = ''): number | undefined {
  return /^\d{1,9}(m|\.\d+)?$/.test(text) ? Number.parseFloat(text) * (text.endsWith('m') ? 1 : 1000) : undefined;
}
