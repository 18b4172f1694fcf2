import { mkdirSync } from 'node:fs';
import { join } from 'node:path';
import { rootlessVariable } from '@orrery/runtime';
import { serveHostLoopback } from '../../channels/rootless/host-loopback.driver.ts';
import { namespaceCommand } from '../../host/rootless/namespace-command.ts';
import { startUplink } from '../../host/rootless/uplink.driver.ts';
import { describeHost, spawnInUserNamespace } from '../../host/rootless/user-namespace.driver.ts';
import { CommandError } from '../../terminal/terminal.ts';

/** It outlives this process, may delete the files of containers, and sees none of their mounts. */
const thenRemove = '"$@"; status=$?; rm -rf --one-file-system -- "$0"; exit $status';
/** runc creates cgroups wherever it may, and they would outlive a killed worker. A mount that another one hides cannot be changed. */
const withoutCgroups = `while read -r _ path type _; do
  case $type in cgroup*) mount -n -o remount,bind,ro "$path" 2>/dev/null; esac
done </proc/mounts
exec "$@"`;

/**
 * Runs this process's command line again in namespaces of its own, and relays its messages. However this process exits, the kernel then kills all
 * that runs in them, and `directory` is removed. Standard output stays open until then.
 */
export async function superviseWorker(directory: string): Promise<never> {
  const host = describeHost(join(directory, 'host.sock'), false);
  const emptyFolder = join(directory, 'empty');
  mkdirSync(emptyFolder);
  const { child, exited, nextLine } = await spawnInUserNamespace(
    [
      ...['sh', '-c', thenRemove, directory],
      ...namespaceCommand(emptyFolder, false),
      ...['sh', '-c', withoutCgroups, 'sh'],
      ...[process.execPath, ...process.execArgv, ...process.argv.slice(1), '--inside'],
    ],
    {
      env: { ...process.env, TMPDIR: directory, [rootlessVariable]: JSON.stringify(host) },
      serialization: 'advanced',
      stdio: ['pipe', 'pipe', 'pipe', 'ipc', process.stdout.fd],
    },
  );
  // Not inherited: the shells would report the kill that ends every worker.
  child.stderr?.pipe(process.stderr);
  const exitOnError = (error: Error | null) => error && process.exit(1);
  child.on('message', (response) => process.send?.(response, exitOnError));
  process.on('message', (request: object) => child.send(request, exitOnError));
  process.on('disconnect', () => process.exit());
  if (!process.connected) process.exit();
  const init = Number(await nextLine());
  if (!init) throw new CommandError('the namespaces of a trial could not be created');
  await Promise.all([serveHostLoopback(host.socket), startUplink(init)]);
  child.stdin?.write('\n');
  process.exit(await exited);
}
