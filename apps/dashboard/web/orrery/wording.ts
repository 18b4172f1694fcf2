import type { Flow, FlowKind, HostView, InstanceView, NodeView, PodCounts } from '../../src/orrery/picture.ts';
import type { Tone } from '../design/index.ts';

export interface Condition {
  readonly tone: Tone;
  readonly text: string;
}

const faultEffects: Readonly<Record<string, string>> = { cut: 'partitioned', pause: 'paused' };

const healthConditions = {
  healthy: { tone: 'ok', text: 'healthy' },
  starting: { tone: 'warn', text: 'starting' },
  unhealthy: { tone: 'bad', text: 'unhealthy' },
  silent: { tone: 'bad', text: 'not responding' },
  stopped: { tone: 'bad', text: 'not running' },
  unknown: { tone: 'neutral', text: '' },
} as const;

export const flowNames: Readonly<Record<FlowKind, string>> = {
  request: 'requests',
  log: 'log entries',
  raft: 'Raft messages',
  write: 'writes',
};

export function conditionOf({ health, faults: [fault] }: InstanceView): Condition {
  if (!fault) return healthConditions[health];
  return { tone: health === 'healthy' ? 'warn' : 'bad', text: faultEffects[fault.kind] ?? `${fault.kind} fault` };
}

/** The worst that is known of the node and its services. */
export function conditionOfNode({ ready, cordoned, instances }: NodeView): Condition {
  const faulted = instances.find(({ faults }) => faults.length > 0);
  if (faulted) return conditionOf(faulted);
  if (!ready) return { tone: 'bad', text: 'NotReady' };
  const troubled = instances.find((one) => conditionOf(one).tone === 'bad');
  if (troubled) return { tone: 'bad', text: `${troubled.service} ${conditionOf(troubled).text}` };
  return cordoned ? { tone: 'warn', text: 'cordoned' } : { tone: 'ok', text: 'Ready' };
}

export function conditionOfHost({ state, instances }: HostView): Condition {
  if (state !== 'reachable') return { tone: state === 'unreachable' ? 'bad' : 'warn', text: state };
  const unhealthy = instances.filter(({ health }) => health !== 'healthy').length;
  return unhealthy > 0 ? { tone: 'warn', text: `${unhealthy} unhealthy` } : { tone: 'ok', text: 'healthy' };
}

export function rateText(perSecond: number): string {
  if (perSecond > 0 && perSecond < 0.05) return '<0.1/s';
  return `${perSecond.toLocaleString('en', { maximumFractionDigits: perSecond < 10 ? 1 : 0 })}/s`;
}

export function podCount({ running, pending, failing, completed }: PodCounts): number {
  return running + pending + failing + completed;
}

export function sumOf(flows: readonly Flow[], isWanted: (flow: Flow) => boolean): number {
  return flows.reduce((sum, flow) => sum + (isWanted(flow) ? flow.perSecond : 0), 0);
}

export function shortened(text: string, lengthMax = 26): string {
  return text.length <= lengthMax ? text : `${text.slice(0, lengthMax - 10)}…${text.slice(-9)}`;
}
