import { type ChildProcessWithoutNullStreams, spawn } from 'node:child_process';
import { once } from 'node:events';
import { join } from 'node:path';
import { createInterface } from 'node:readline';
import { goProgram } from '../../support/go-program.ts';

export const trafficKinds = ['kubernetes', 'etcd-put-delete-lease', 'kubernetes-create-delete', 'etcd-put'] as const;

export interface TrafficOptions {
  readonly traffic: (typeof trafficKinds)[number];
  readonly endpoints: readonly string[];
  readonly qps: number;
  /** The interval of compactions through each member; 0: none. */
  readonly compactionMs: number;
  /** Gets a history that does not pass, as JSON. */
  readonly historyFile: string;
}

export interface Counts {
  /** Requests with a response. */
  readonly operations: number;
  /** Those of them that read a past revision. */
  readonly pastReads: number;
  /** Reads that failed with "compacted" or "future revision". They are judged too. */
  readonly rejectedReads: number;
  /** Writes that ended in an error. They are judged by whether the log has them. */
  readonly failedWrites: number;
  readonly watches: number;
  readonly events: number;
  /** The other failed reads, by their error. They carry nothing to judge. */
  readonly unjudged: Readonly<Record<string, number>>;
}

export interface Verdict {
  readonly outcome: 'passed' | 'rejected' | 'undecided' | 'inconclusive';
  /** Empty if it passed. */
  readonly reason: string;
  /** The first search for a linearization timed out; see `go/narrow.go`. */
  readonly isNarrowed?: boolean;
  readonly counts?: Counts;
}

export function trafficProgram(): Promise<string> {
  // It links most of etcd's server, which compiles faster without optimization. Other tests share the standard library's build.
  return goProgram(join(import.meta.dirname, 'go'), 'build', '-gcflags=all=-N -l -dwarf=false', '-gcflags=std=');
}

/** A run of the program in `go/`, whose `main.go` describes the conversation. */
export class Traffic {
  /** Rejects with the program's output if it fails. */
  readonly exited: Promise<void>;
  private readonly lines: AsyncIterator<string>;
  private output = '';

  private constructor(private readonly child: ChildProcessWithoutNullStreams) {
    this.lines = createInterface({ input: child.stdout })[Symbol.asyncIterator]();
    child.stderr.on('data', (chunk) => {
      this.output += chunk;
    });
    // `exited` reports a program that no longer reads.
    child.stdin.on('error', () => {});
    this.exited = once(child, 'close').then(([code]) => {
      if (code !== 0 && !child.killed) throw new Error(`the traffic failed: ${this.output}`);
    });
  }

  static start(program: string, { traffic, endpoints, qps, compactionMs, historyFile }: TrafficOptions): Traffic {
    const flags = { traffic, endpoints, qps, compaction: `${compactionMs}ms`, history: historyFile };
    const args = Object.entries(flags).map(([name, value]) => `-${name}=${value}`);
    return new Traffic(spawn(program, args));
  }

  /** Resolves with the Raft index that all members have applied. */
  finish(): Promise<number> {
    return this.exchange('finish');
  }

  async validate(committed: readonly object[]): Promise<Verdict> {
    const verdict = await this.exchange<Verdict>(committed);
    await this.exited;
    return verdict.outcome === 'passed'
      ? verdict
      : { ...verdict, reason: `${verdict.reason}\n${this.output.slice(0, 4_000)}` };
  }

  stop(): void {
    this.child.kill('SIGKILL');
  }

  private async exchange<Response>(request: unknown): Promise<Response> {
    this.child.stdin.write(`${JSON.stringify(request)}\n`);
    const { done, value } = await this.lines.next();
    if (done) await this.exited;
    return JSON.parse(value);
  }
}
