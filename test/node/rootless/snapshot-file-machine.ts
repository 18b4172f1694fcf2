import { chmodSync, mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { kubectlPath } from '../../support/kubectl-versions.ts';
import { RootlessMachine } from './rootless-machine.ts';

const uids = { root: 0, daemon: 1, nobody: 65_534 };
export type User = keyof typeof uids;

/** A machine with two users who have different subordinate IDs, and root. Each has a home directory. */
export class SnapshotFileMachine extends RootlessMachine {
  private readonly homes = mkdtempSync(join(tmpdir(), 'orrery-homes-'));

  override async start(): Promise<void> {
    await super.start();
    chmodSync(this.homes, 0o755);
    await this.asRoot(`echo daemon:300000:65536 >> /etc/subuid
      for user in root daemon; do install -d -m 700 -o $user '${this.homes}'/$user; done`);
  }

  override async remove(): Promise<void> {
    for (const user of ['root', 'daemon'] as const)
      await this.as(
        user,
        'shopt -s nullglob; for data in ~/.local/state/orrery/*/; do orrery down --data "$data"; done',
      );
    await super.remove();
    rmSync(this.homes, { recursive: true, force: true });
  }

  homeOf(user: User): string {
    return user === 'nobody' ? this.folder : join(this.homes, user);
  }

  /**
   * Runs a script that must succeed in the user's home. It can call `orrery`, `on CLUSTER ARG...` for kubectl, and `as_container_root COMMAND...`.
   * `$clusters` has the named clusters, and `$ORRERY` is for commands that take no function.
   */
  async as(user: User, script: string): Promise<string> {
    const [node, command] = this.orreryCommand;
    const [uid, home] = [uids[user], this.homeOf(user)];
    const prelude = `set -o pipefail; clusters=~/.local/state/orrery; ORRERY=('${node}' '${command}')
      orrery() { "\${ORRERY[@]}" "$@"; }
      on() { '${kubectlPath()}' --kubeconfig "$clusters/$1/kubeconfig" "\${@:2}"; }
      as_container_root() { ${uid === 0 ? '' : 'unshare --map-auto --map-root-user'} "$@"; }`;
    const encoded = Buffer.from(`${prelude}\n${script}`).toString('base64');
    return this.asRoot(
      `setpriv --reuid=${uid} --regid=${uid} --clear-groups env -C '${home}' HOME='${home}' bash -ec "$(base64 -d <<< ${encoded})"`,
    );
  }

  /** As a CI cache does. */
  async handOver(file: string, from: User, to: User): Promise<void> {
    await this.asRoot(`install -m 600 -o ${to} '${this.homeOf(from)}/${file}' '${this.homeOf(to)}/${file}'`);
  }
}

/** The directory of the only PV of a named cluster, for a script. */
export function volumeOf(cluster: string): string {
  return `$clusters/${cluster}/nodes/node-1/pods/plugins/local.orrery.dev/volumes/pvc-*`;
}
