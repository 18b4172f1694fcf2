import type { LifecycleHandler } from '@orrery/api/objects';
import type { Milliseconds } from '@orrery/runtime';
import { httpProbe, type RequestTarget } from '../probes/probe-request.ts';
import type { NodeContext } from './node-context.ts';

const requestTimeout: Milliseconds = 600_000;

/** Runs a postStart or preStop handler to its end; rejects when it fails. `timeoutMs`: how long it may take; undefined: a command or a sleep has no limit. */
export async function runHook(
  context: NodeContext,
  handler: LifecycleHandler,
  target: Omit<RequestTarget, 'timeoutMs'>,
  timeoutMs: Milliseconds | undefined,
  signal: AbortSignal,
): Promise<void> {
  if (handler.exec) {
    const cmd = handler.exec.command ?? [];
    const timeout = BigInt(Math.ceil((timeoutMs ?? 0) / 1000));
    const { exitCode, stderr, stdout } = await context.cri.execSync({ containerId: target.containerId, cmd, timeout });
    if (exitCode === 0) return;
    const output = Buffer.concat([stdout, stderr]).toString('utf8');
    throw new Error(
      `Exec lifecycle hook (${cmd.join(' ')}) failed - error: command '${cmd.join(' ')}' exited with ${exitCode}: ${output}`,
    );
  }
  if (handler.httpGet) {
    await context.probeNetwork.http(
      httpProbe(
        handler.httpGet,
        { ...target, timeoutMs: timeoutMs ?? requestTimeout },
        `kube-lifecycle/${context.release.version}`,
      ),
    );
    return;
  }
  if (handler.sleep) await context.host.timers.sleep(handler.sleep.seconds * 1000, signal);
}
