import { etcdCommand } from './envtest/etcd-command.ts';
import { runCommandLine } from './run-command-line.ts';

/** The entry of the script of envtest's etcd. */
export const main = (): Promise<void> => runCommandLine([etcdCommand]);
