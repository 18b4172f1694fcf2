import { type ChildProcess, spawn } from 'node:child_process';
import { once } from 'node:events';
import { eventually } from '../support/eventually.ts';

export interface Sample {
  readonly labels: Readonly<Record<string, string>>;
  readonly value: number;
}

interface Target {
  readonly labels: Readonly<Record<string, string>>;
  readonly health: 'up' | 'down' | 'unknown';
  readonly lastError: string;
}

/** A real Prometheus. */
export class Prometheus {
  private child: ChildProcess | undefined;

  constructor(readonly port: number) {}

  /** `command` is the line that `orrery monitoring` prints. */
  async start(command: string): Promise<void> {
    this.child = spawn('sh', ['-c', `exec ${command}`], { stdio: 'ignore' });
    await eventually('Prometheus is ready', async () => (await fetch(`http://127.0.0.1:${this.port}/-/ready`)).ok);
  }

  async stop(): Promise<void> {
    if (this.child?.kill('SIGKILL')) await once(this.child, 'exit');
  }

  async query(query: string): Promise<Sample[]> {
    type Vector = { result: { metric: Sample['labels']; value: [number, string] }[] };
    const { result } = await this.get<Vector>(`query?${new URLSearchParams({ query })}`);
    return result.map(({ metric, value }) => ({ labels: metric, value: Number(value[1]) }));
  }

  async targets(): Promise<Target[]> {
    return (await this.get<{ activeTargets: Target[] }>('targets')).activeTargets;
  }

  private async get<T>(path: string): Promise<T> {
    const response = await fetch(`http://127.0.0.1:${this.port}/api/v1/${path}`);
    if (!response.ok) throw new Error(`${decodeURIComponent(path)}: ${await response.text()}`);
    return ((await response.json()) as { data: T }).data;
  }
}
