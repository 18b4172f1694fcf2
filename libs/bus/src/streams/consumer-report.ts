import { formatDuration } from '@orrery/runtime';
import { deadLetterStream } from './dead-letters.ts';
import type { HandlerActivity, RunningHandler } from './running-handlers.ts';
import type { ConsumerState, StreamState } from './streams.ts';

/** How one service is doing with one stream. */
export interface ConsumerReport extends HandlerActivity, Pick<ConsumerState, 'delivered' | 'unacknowledged'> {
  readonly service: string;
  readonly stream: string;
  /** `abandoned`: the service was removed, or no longer consumes the stream. */
  readonly state: 'running' | 'down' | 'abandoned';
  /** Events that it has not acknowledged, whether delivered or not. */
  readonly backlog: number;
  readonly deadLetters: number;
  /** The oldest running handler in words, `idle`, or `unknown` where no instance reports its handlers. */
  readonly handler: string;
  /** Sentences on what needs attention. A backlog alone does not. */
  readonly problems: readonly string[];
}

/** By stream. `unreported`: the instance runs, but has sent no readable report. */
export type InstanceActivity = ReadonlyMap<string, HandlerActivity> | 'unreported' | 'down';

/** So many different events have failed in a row that the handler is suspect, and not an event. */
export function isFailing({ failuresInARow = 0 }: HandlerActivity): boolean {
  return failuresInARow >= 3;
}

/** `dead` counts the service's dead letters by pattern. */
export function consumerReport(
  stream: string,
  { name: service, delivered, pending, unacknowledged, isPulling }: ConsumerState,
  dead: StreamState['counts'],
  instances: readonly InstanceActivity[],
): ConsumerReport {
  const activities = instances.flatMap((one) => (typeof one === 'string' ? [] : (one.get(stream) ?? [])));
  const isRunning = activities.length > 0 || instances.includes('unreported');
  const activity = activities.length > 0 ? merged(activities) : undefined;
  // A service may also run outside the plan.
  const unplanned = isPulling ? 'running' : 'abandoned';
  const report = {
    service,
    stream,
    state: isRunning ? 'running' : instances.includes('down') ? 'down' : unplanned,
    backlog: pending + unacknowledged,
    unacknowledged,
    delivered,
    deadLetters: Object.entries(dead).reduce(
      (sum, [pattern, count]) => sum + (pattern.startsWith(`${stream}.`) ? count : 0),
      0,
    ),
    handler: activity ? handlerText(stream, activity.oldest) : 'unknown',
    ...activity,
  } as const;
  return { ...report, problems: problemsOf(report) };
}

function merged(activities: readonly HandlerActivity[]): HandlerActivity {
  return {
    oldest: activities.flatMap(({ oldest }) => oldest ?? []).sort((a, b) => b.runningMs - a.runningMs)[0],
    isSaturated: activities.every(({ isSaturated }) => isSaturated),
    failuresInARow: Math.max(...activities.map(({ failuresInARow = 0 }) => failuresInARow)),
  };
}

function handlerText(stream: string, running: RunningHandler | undefined): string {
  if (!running) return 'idle';
  const { event, sequence, runningMs } = running;
  return `${stream}.${event} #${sequence} for ${formatDuration(runningMs - (runningMs % 1_000))}`;
}

function problemsOf(report: Omit<ConsumerReport, 'problems'>): string[] {
  const { service, stream, state, backlog, deadLetters, oldest, handler, failuresInARow } = report;
  if (state === 'abandoned')
    return [
      `${service} no longer consumes ${stream}, but its consumer keeps the stream from making room; run orrery events delete-consumer ${service} ${stream}.`,
    ];
  return [
    state === 'down' && backlog > 0 && `${service} does not respond, and has a backlog of ${backlog} in ${stream}.`,
    oldest?.isOverdue && `${service} may be hung: it has been handling ${handler}.`,
    backlog > 0 &&
      isFailing(report) &&
      `${service} has failed on its last ${failuresInARow} events of ${stream}; see orrery logs ${service}.`,
    deadLetters > 0 &&
      `${service} has ${deadLetters} dead letter${deadLetters > 1 ? 's' : ''} from ${stream}; see orrery events events.${deadLetterStream(service)}, and run orrery events replay ${service}.`,
  ].filter((text) => typeof text === 'string');
}
