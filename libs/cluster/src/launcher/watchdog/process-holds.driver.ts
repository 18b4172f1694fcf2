import { createReadStream, statSync } from 'node:fs';
import { readFile, writeFile } from 'node:fs/promises';
import { createInterface } from 'node:readline';
import type { Milliseconds } from '@orrery/runtime';
import { pauseMark, pauseMarkFile, systemMonotonic } from '@orrery/service';

/** Finds out what stops one process on purpose. It needs nothing from the process, which cannot respond. */
export class ProcessHolds {
  private readonly logStart: number;

  /** Before the process starts. Without `serviceFile`, no fault can block it. */
  constructor(
    private readonly logFile: string,
    private readonly serviceFile?: string,
  ) {
    this.logStart = statSync(logFile, { throwIfNoEntry: false })?.size ?? 0;
  }

  /** Has the process mark its pauses. A full disk must not keep it from starting. */
  async prepare(): Promise<void> {
    if (this.serviceFile) await writeFile(pauseMarkFile(this.serviceFile), pauseMark(0)).catch(() => undefined);
  }

  async holder(processId: number, recently: Milliseconds): Promise<string | undefined> {
    const pausedUntil = this.serviceFile ? Number(await textOf(pauseMarkFile(this.serviceFile))) : 0;
    if (pausedUntil > 0 && systemMonotonic() < pausedUntil + recently) return 'a freeze fault';
    if (/^TracerPid:\s*[1-9]/m.test(await textOf(`/proc/${processId}/status`))) return 'a tracer';
    return (await this.isInspected()) ? 'a debugger' : undefined;
  }

  /** Node reports the sessions of its inspector on stderr, from another thread. */
  private async isInspected(): Promise<boolean> {
    const size = statSync(this.logFile, { throwIfNoEntry: false })?.size;
    if (size === undefined) return false;
    const input = createReadStream(this.logFile, { start: size < this.logStart ? 0 : this.logStart });
    let isAttached = false;
    for await (const line of createInterface({ input })) {
      if (line === 'Debugger attached.') isAttached = true;
      else if (line.startsWith('Debugger ending on ')) isAttached = false;
    }
    return isAttached;
  }
}

/** Empty where there is no such file, as on a system without `/proc`. */
function textOf(path: string): Promise<string> {
  return readFile(path, 'utf8').catch(() => '');
}
