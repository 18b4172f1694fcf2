import { mkdtemp, writeFile } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { dirname, join } from 'node:path';
import { type PastApiServer, startPastApiServer } from '@orrery/apiserver';
import { kubeconfig } from '@orrery/cluster/basics';
import type { Moment } from '@orrery/history';
import { momentText } from '@orrery/history';
import { removeTree } from '@orrery/runtime';
import type { Call } from '../../command-line/command.ts';
import { CaughtSignals, type Exit, exitAs, runInForeground } from '../../terminal/foreground.driver.ts';
import { quoted } from '../../terminal/quoted.ts';
import type { Terminal } from '../../terminal/terminal.ts';
import type { readFlags } from './history-commands.ts';
import { withHistory } from './with-history.ts';

/** A past cluster that is being served. */
interface Served extends Moment {
  readonly server: string;
  readonly kubeconfig: string;
}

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
  exitAs(exit);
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
    await removeTree(folder);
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

function run(client: readonly string[], served: Served, signals: CaughtSignals, terminal: Terminal): Promise<Exit> {
  if (terminal.isInteractive) terminal.warn(`at ${momentText(served)}`);
  // kubectl would keep the discovery of each port in the user's home.
  const variables = { KUBECONFIG: served.kubeconfig, KUBECACHEDIR: join(dirname(served.kubeconfig), 'cache') };
  return runInForeground(client, variables, signals, terminal);
}
