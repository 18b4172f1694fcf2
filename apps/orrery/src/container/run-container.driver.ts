import type { upFlags } from '../cluster-options/up-flags.ts';
import { chosenCluster } from '../clusters/known-clusters.driver.ts';
import type { Call } from '../command-line/command.ts';
import { readyLine } from '../driver-link/container-layout.ts';
import { stayWithCluster } from '../foreground/stay-with-cluster.driver.ts';
import type { Terminal } from '../terminal/terminal.ts';
import { up } from '../up/up-command.driver.ts';

type UpCall = Call<typeof upFlags>;

/** The image's entrypoint: starts or resumes the cluster with the flags of `orrery up`, and stays until SIGTERM. */
export async function runContainer(call: UpCall): Promise<void> {
  const terminal = quiet(call.terminal);
  const start = async (): Promise<void> => {
    await up({ ...withDefaults(call), terminal });
    terminal.print(readyLine);
  };
  await stayWithCluster(chosenCluster(call.values).root, start, terminal);
}

/** Whoever runs the image wants real containers and the instruments, unless a flag or a file says otherwise. */
function withDefaults(call: UpCall): UpCall {
  const { values, given } = call;
  const hasFile = (values.config ?? values.from) !== undefined;
  const defaults = hasFile ? {} : { containers: 'runc', 'control-api': 'on' };
  return { ...call, values: { ...values, ...defaults, ...given, foreground: false }, given: { ...defaults, ...given } };
}

/** Standard output has the ready line alone. */
function quiet(terminal: Terminal): Terminal {
  return { ...terminal, result: () => undefined, note: terminal.warn };
}
