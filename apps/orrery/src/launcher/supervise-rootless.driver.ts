import { mkdirSync } from 'node:fs';
import { join } from 'node:path';
import { ProcessRecords } from '@orrery/cluster/basics';
import { rootlessVariable, systemProcesses } from '@orrery/runtime';
import { serveHostLoopback } from '../channels/rootless/host-loopback.driver.ts';
import { type HostRequest, respondTo } from '../channels/rootless/host-requests.driver.ts';
import { FolderLock } from '../data-directory/folder-lock.driver.ts';
import { ownProgram } from '../host/own-package.ts';
import { initRecord } from '../host/rootless/host-process-ids.driver.ts';
import { inDelegatedCgroup, namespaceCommand } from '../host/rootless/namespace-command.ts';
import { startUplink } from '../host/rootless/uplink.driver.ts';
import { describeHost, spawnInUserNamespace } from '../host/rootless/user-namespace.driver.ts';
import { hasDelegatedCgroups } from '../host/rootless-checks.ts';
import { rootlessFacts } from '../host/rootless-facts.driver.ts';
import { CommandError } from '../terminal/terminal.ts';
import { type LauncherMessage, tellParent } from './launcher-messages.ts';

/**
 * Runs this process's command line again in namespaces of its own, and exits with it. To other commands this process is the launcher: it holds the
 * lock of the data directory, and the cluster does not outlive it.
 */
export async function superviseRootless(root: string, takesOver: boolean): Promise<never> {
  const records = await claim(root, takesOver);
  const host = describeHost(
    join(root, 'run', 'host.sock'),
    hasDelegatedCgroups(rootlessFacts()) && (await getsScope()),
  );
  await serveHostLoopback(host.socket);
  const emptyFolder = join(root, 'run', 'empty');
  mkdirSync(emptyFolder, { recursive: true });
  const { child, exited, nextLine } = await spawnInUserNamespace(
    [...namespaceCommand(emptyFolder, host.hasCgroups), process.execPath, ownProgram, ...process.argv.slice(2)],
    { env: { ...process.env, [rootlessVariable]: JSON.stringify(host) }, stdio: ['pipe', 'pipe', 'inherit', 'ipc'] },
    host.hasCgroups ? inDelegatedCgroup : [],
  );
  child.on('message', (message: LauncherMessage | { id: number; request: HostRequest }) => {
    if (message !== 'ready' && 'request' in message) void respondTo(child, message.id, message.request);
    else tellParent(message);
  });
  const init = Number(await nextLine());
  if (!init) throw new CommandError('the namespaces of a rootless cluster could not be created');
  await Promise.all([records.note(initRecord, init), startUplink(init)]);
  const proceed = () => child.stdin?.write('\n');
  proceed();
  process.once('SIGTERM', proceed).once('SIGINT', proceed);
  process.exit(await exited);
}

async function claim(root: string, takesOver: boolean): Promise<ProcessRecords> {
  const records = ProcessRecords.of(root);
  if (takesOver) await records.earlierUnits();
  const lock = await FolderLock.acquire(root, 'launcher', [process.ppid, records.processOf('launcher')]);
  lock.watch(() => {
    tellParent({ warning: 'the data directory was moved or deleted, so the cluster stops' });
    process.exit(1);
  });
  if (takesOver) {
    tellParent({ warning: 'the containers of a rootless cluster restart in an upgrade' });
    await records.end('launcher', 'SIGTERM');
  }
  await records.endLeftovers();
  await records.note('launcher', process.pid);
  return records;
}

/** The user's systemd may be unable to move a process from elsewhere, such as a CI runner's service. */
async function getsScope(): Promise<boolean> {
  const [program = '', ...args] = inDelegatedCgroup;
  const { exitCode, stderr } = await systemProcesses.run(program, [...args, 'true']);
  if (exitCode !== 0) tellParent({ warning: `limits are not enforced, because ${program} failed: ${stderr.trim()}` });
  return exitCode === 0;
}
