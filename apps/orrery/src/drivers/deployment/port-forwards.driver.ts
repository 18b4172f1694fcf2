import { type ChildProcess, plain, Reaper, systemProcesses } from '@orrery/runtime';
import { CommandError } from '../../terminal/terminal.ts';

/** Processes of `kubectl port-forward`, which end with this one. They ignore Ctrl-C, so that a command can still end its faults. */
export class PortForwards {
  private readonly reaper = new Reaper();
  private readonly children: ChildProcess[] = [];

  constructor(private readonly namespace: string) {}

  /** Returns `127.0.0.1:PORT`. Throws `CommandError`. */
  async open(pod: string, port: number): Promise<string> {
    const address = Promise.withResolvers<string>();
    let problem = '';
    const args = [`--namespace=${this.namespace}`, 'port-forward', '--address=127.0.0.1', `pod/${pod}`, `:${port}`];
    const child = await systemProcesses.spawn('kubectl', args, {
      detached: true,
      stdout: (line) => {
        for (const found of /127\.0\.0\.1:\d+/.exec(line) ?? []) address.resolve(found);
      },
      stderr: (line) => {
        problem = line;
      },
    });
    this.children.push(child);
    this.reaper.watch(child, child.pid);
    void child.exited.then(() => {
      this.reaper.watch(child, undefined);
      address.reject(new CommandError(`kubectl cannot forward a port to pod/${pod}: ${plain(problem)}`));
    });
    return address.promise;
  }

  close(): void {
    for (const child of this.children) child.kill();
  }
}
