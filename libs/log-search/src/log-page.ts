import type { logsv1 } from '@orrery/proto';

/** A line of a container, or with `service` one of Orrery's own. */
export interface LogLine {
  /** In cluster time: RFC 3339 in UTC, with nanoseconds. */
  readonly time: string;
  /** The cluster's clock has been behind `time` since, as after a restore. Such lines are sorted first. */
  readonly rewound?: boolean;
  readonly node: string;
  readonly namespace?: string;
  readonly pod?: string;
  readonly podUid?: string;
  readonly container?: string;
  readonly restartCount?: number;
  readonly labels?: Readonly<Record<string, string>>;
  /** The instance: `scheduler-1`. */
  readonly service?: string;
  readonly stream: 'stdout' | 'stderr';
  /** A multi-line event, such as a stack trace, is one message. */
  readonly message: string;
}

export interface UnavailableNode {
  readonly node: string;
  readonly reason: string;
}

export interface LogPage {
  /** Oldest first. */
  readonly lines: readonly LogLine[];
  /** Lines before these may match too: they exceeded the limit, or were evicted before a follower had read them. */
  readonly hasMore: boolean;
  /** The nodes whose lines are missing. */
  readonly unavailable: readonly UnavailableNode[];
}

const namedNodesMax = 5;

/** One sentence for each reason: `no logs from node-2, node-3: the log collector is not running`. */
export function unavailableText(unavailable: readonly UnavailableNode[]): string[] {
  return [...new Set(unavailable.map(({ reason }) => reason))].map((reason) => {
    const nodes = unavailable.filter((one) => one.reason === reason).map(({ node }) => node);
    const others = nodes.length > namedNodesMax ? ` and ${nodes.length - namedNodesMax} more` : '';
    return `no logs from ${nodes.slice(0, namedNodesMax).join(', ')}${others}: ${reason}`;
  });
}

export function lineOf(node: string, { time, rewound, isStderr, message, service, ...ofPod }: logsv1.Line): LogLine {
  return {
    time,
    ...(rewound && { rewound }),
    node,
    ...(service ? { service } : ofPod),
    stream: isStderr ? 'stderr' : 'stdout',
    message,
  };
}

/** Lines of one time keep their order on each node. */
export function inOrder(lines: LogLine[]): LogLine[] {
  return lines.sort((a, b) => compareLines(a, b) || compare(a.node, b.node));
}

/** Rewound lines first, then by time. */
export function compareLines(a: Pick<LogLine, 'time' | 'rewound'>, b: Pick<LogLine, 'time' | 'rewound'>): number {
  return Number(b.rewound === true) - Number(a.rewound === true) || compare(a.time, b.time);
}

function compare(a: string, b: string): number {
  return Number(a > b) - Number(a < b);
}
