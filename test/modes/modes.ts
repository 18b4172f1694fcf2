import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { startCluster } from '@orrery/testing';
import type { User } from '../support/command-user.ts';
import { repository } from '../support/orrery-command.ts';
import { runCompose } from './compose-in-namespaces.ts';

const config = join(repository, 'test/modes/orrery.yaml');

export interface Start {
  /** Its clusters end after the cases. */
  readonly user: User;
  /** Creates the objects that the cases expect to find. A mode that copies a cluster calls it on the original. */
  prepare(kubeconfig: string): Promise<void>;
  /** Called after the cases. */
  defer(stop: () => Promise<void>): void;
}

/** Starts a cluster from `orrery.yaml`, and returns its kubeconfig. */
export type Mode = (start: Start) => Promise<string>;

export const inTest: Mode = async ({ prepare, defer }) => {
  const cluster = await startCluster({ config, time: 'real', https: true });
  defer(() => cluster.close());
  await prepare(cluster.kubeconfig ?? '');
  return cluster.kubeconfig ?? '';
};

export function up(...flags: string[]): Mode {
  return async ({ user, prepare }) => {
    const kubeconfig = kubeconfigOf(await user.orrery('up', 'first', '--config', config, '--json', ...flags));
    await prepare(kubeconfig);
    return kubeconfig;
  };
}

export const fork: Mode = async (start) => {
  await up('--bus=memory')(start);
  const printed = await start.user.orrery('fork', 'copy', '--name=first', '--json');
  await start.user.orrery('down', 'first', '--remove');
  return kubeconfigOf(printed);
};

export const restoredBackup: Mode = async (start) => {
  const { user } = start;
  await up('--bus=memory')(start);
  await user.orrery('backup', 'saved', '--name=first');
  await user.orrery('down', 'first', '--remove');
  const [, ...command] = JSON.parse(await user.orrery('restore', 'saved', '--name=copy', '--json')).start;
  return kubeconfigOf(await user.orrery(...command, '--json'));
};

export const deployment: Mode = async ({ user, prepare, defer }) => {
  await user.orrery('deployment', 'write', 'inner', '--config', config);
  const { kubeconfig, stop } = await runCompose(join(user.home, 'inner'));
  defer(stop);
  await prepare(kubeconfig);
  return kubeconfig;
};

function kubeconfigOf(printed: string): string {
  return readFileSync(JSON.parse(printed).kubeconfig, 'utf8');
}
