import { spawn } from 'node:child_process';
import { mkdtemp, rm, writeFile } from 'node:fs/promises';
import { constants, tmpdir } from 'node:os';
import { dirname, join } from 'node:path';
import { type PastApiServer, startPastApiServer } from '@orrery/apiserver';
import { kubeconfig } from '@orrery/cluster/basics';
import type { Moment } from '@orrery/history';
import { formatTime } from '@orrery/runtime';
import type { Call } from '../command-line/command.ts';
import { quoted } from '../terminal/quoted.ts';
import type { Terminal } from '../terminal/terminal.ts';
import type { readFlags } from './history-flags.ts';
import { withHistory } from './with-history.ts';

/** A past cluster that is being served. */
interface Served extends Moment {
  readonly server: string;
  readonly kubeconfig: string;
}

/** An exit code, or the signal that terminated the client. */
type Exit = number | NodeJS.Signals;

const endSignals: readonly NodeJS.Signals[] = ['SIGINT', 'SIGTERM', 'SIGHUP', 'SIGQUIT'];

/** `orrery at`: serves one revision for as long as the client runs, or without one until Ctrl-C. Exits as the client does. */
export async function runAt(call: Call<typeof readFlags>): Promise<void> {
  const { operands, terminal } = call;
  const [when = '', ...client] = operands;
  const exit = await withHistory(call, async ({ history, revisionOf, api, host }) => {
    const past = await startPastApiServer({ history, revision: await revisionOf(when), host, ...api });
    const signals = new CaughtSignals();
    try {
      return await withKubeconfig(past, async (served) => {
        if (signals.first !== undefined) return signals.first;
        return client.length === 0 ? serve(served, signals, terminal) : run(client, served, signals, terminal);
      });
    } finally {
      await past.close();
      signals.close();
    }
  });
  process.exitCode = typeof exit === 'number' ? exit : 128 + constants.signals[exit];
  // A shell stops a loop only for a command that the signal has terminated.
  if (exit === 'SIGINT' || exit === 'SIGTERM') process.kill(process.pid, exit);
}

/** The kubeconfig is in a private directory of its own, which is removed afterwards. */
async function withKubeconfig(past: PastApiServer, work: (served: Served) => Promise<Exit>): Promise<Exit> {
  const endpoint = await past.listen();
  const folder = await mkdtemp(join(tmpdir(), 'orrery-at-'));
  try {
    const served = { ...past.moment, server: endpoint.server, kubeconfig: join(folder, 'kubeconfig') };
    await writeFile(served.kubeconfig, kubeconfig({ ...endpoint, cluster: `at-${served.revision}` }), { mode: 0o600 });
    return await work(served);
  } finally {
    await rm(folder, { recursive: true, force: true, maxRetries: 3 });
  }
}

/** Keeps signals from terminating the process before it has cleaned up. */
class CaughtSignals {
  first: NodeJS.Signals | undefined;
  onSignal: (signal: NodeJS.Signals) => void = () => undefined;
  private readonly listener = (signal: NodeJS.Signals): void => {
    this.first ??= signal;
    this.onSignal(signal);
  };

  constructor() {
    for (const signal of endSignals) process.on(signal, this.listener);
  }

  close(): void {
    for (const signal of endSignals) process.off(signal, this.listener);
  }
}

function serve(served: Served, signals: CaughtSignals, terminal: Terminal): Promise<Exit> {
  terminal.result(
    served,
    `Serving the cluster at ${momentText(served)}, read-only, until Ctrl-C. In another terminal:`,
    `  export KUBECONFIG=${quoted(served.kubeconfig)}`,
  );
  return new Promise((resolve) => {
    signals.onSignal = () => resolve(0);
  });
}

function run(
  [binary = '', ...args]: readonly string[],
  served: Served,
  signals: CaughtSignals,
  terminal: Terminal,
): Promise<Exit> {
  if (terminal.isInteractive) terminal.warn(`at ${momentText(served)}`);
  // kubectl would keep the discovery of each port in the user's home.
  const variables = { KUBECONFIG: served.kubeconfig, KUBECACHEDIR: join(dirname(served.kubeconfig), 'cache') };
  const child = spawn(binary, args, { stdio: 'inherit', env: { ...process.env, ...variables } });
  signals.onSignal = (signal) => {
    // A terminal sends Ctrl-C to the client as well.
    if (signal !== 'SIGINT' || !process.stdin.isTTY) child.kill(signal);
  };
  return new Promise((resolve) => {
    child.once('exit', (code, signal) => resolve(signal ?? code ?? 1));
    child.once('error', ({ code }: NodeJS.ErrnoException) => {
      terminal.warn(`cannot run ${binary}: ${code === 'ENOENT' ? 'command not found' : code}`);
      resolve(code === 'ENOENT' ? 127 : 126);
    });
  });
}

function momentText({ revision, timeMs }: Moment): string {
  return `revision ${revision} (${formatTime(timeMs)})`;
}
