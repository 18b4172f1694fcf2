import { spawn } from 'node:child_process';
import { once } from 'node:events';
import { join } from 'node:path';
import { text } from 'node:stream/consumers';
import { errorMessage, type Host, type Milliseconds, type Timer } from '@orrery/runtime';
import { mountsBelow } from '../data-directory/remove-data.driver.ts';
import { ownProgram } from '../host/own-package.ts';
import { beginCommand } from './verbs/own-commands.driver.ts';

/** After this, `orrery down` deals with services that do not stop, and kills this launcher too. */
const stopTimeout: Milliseconds = 30_000;

/** The response to `/leave/wait`. */
export interface DepartureReport {
  /** The host's data directory. */
  readonly data: string;
  /** Absent where its containers are gone and its volumes unmounted. */
  readonly leftovers?: string | undefined;
}

/** The stop of a host that is removed from its cluster. Its launcher outlives `orrery down`, to report the result. */
export class Departure {
  /** Closes the connection on which the report is sent. */
  afterReport: (() => Promise<void> | undefined) | undefined;
  private readonly report = Promise.withResolvers<DepartureReport>();
  private fallback: Timer | undefined;

  constructor(
    private readonly root: string,
    private readonly host: Pick<Host, 'timers' | 'logger'>,
    private readonly stopServices: () => void,
  ) {}

  get isRequested(): boolean {
    return this.fallback !== undefined;
  }

  /** May be repeated. Resolves with `complete`. */
  request(): Promise<DepartureReport> {
    const { timers, logger } = this.host;
    this.fallback ??= timers.after(stopTimeout, () => {
      beginCommand(this.root, 'down').catch((error: unknown) => logger.error('not stopped', { error }));
    });
    this.stopServices();
    return this.report.promise;
  }

  /** Once the launcher has given up its data directory, so that `orrery down` does not wait for it. It does not throw. */
  async complete(): Promise<void> {
    this.fallback?.cancel();
    this.report.resolve({ data: this.root, leftovers: await this.cleanUp().catch(errorMessage) });
    await this.afterReport?.();
  }

  /** Returns what is left. */
  private async cleanUp(): Promise<string | undefined> {
    const down = spawn(process.execPath, [ownProgram, 'down', '--json', '--data', this.root], {
      cwd: '/',
      detached: true,
      stdio: ['ignore', 'pipe', 'pipe'],
    });
    const [output, errors, [exitCode]] = await Promise.all([text(down.stdout), text(down.stderr), once(down, 'exit')]);
    if (exitCode !== 0) return `orrery down failed: ${errors.trim().split('\n')[0]}`;
    const { leftovers }: { leftovers?: string } = JSON.parse(output);
    const [mounted] = await mountsBelow(join(this.root, 'nodes'));
    return leftovers ?? (mounted && `${mounted} is still mounted`);
  }
}
