import { mkdtempDisposableSync, readFileSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { isDeepStrictEqual } from 'node:util';
import { UsageError } from '@orrery/cluster/basics';
import { contentOf } from '@orrery/cluster/user-files';
import { possibleMembers, writtenReplicas } from '@orrery/deploy';
import { FileDisk, type Milliseconds } from '@orrery/runtime';
import type { ClusterCertificates } from '@orrery/service';
import { awaitVoters, resetQuorumOf, restoreInto } from '@orrery/storage';
import { openForReading, writeNewFile } from '../../data-directory/backup-file.driver.ts';
import { bumpRevision } from '../../data-directory/revision-bump.ts';
import { DeploymentLink } from '../../drivers/deployment/deployment-link.driver.ts';
import { resolvedOptions } from '../../options/up-options.ts';
import { quoted } from '../../terminal/quoted.ts';
import { CommandError, type Terminal } from '../../terminal/terminal.ts';
import { files, readBackup } from '../backup/backup-folder.driver.ts';
import type { BackupSource } from '../backup/cluster-backup.driver.ts';
import { keyProblem } from '../backup/key-check.driver.ts';

/** A member lays the whole file out before it sends the first part. */
const chunkTimeout: Milliseconds = 60_000;
const votingTimeout: Milliseconds = 120_000;
const resetFile = 'quorum-reset.db';
/** They keep nothing that they have read from storage. */
const unaffected = ['nats', 'storage', 'node-host'];

/** For `orrery backup --deployment`. */
export function deployedSource(link: DeploymentLink): BackupSource {
  const { directory, state, subjects } = link;
  const { encryptionProviderConfig: encryption, ...configured } = state.spec ?? {};
  const { topology, containers, nodes } = state.flags;
  const hasDeployedNodes = containers === 'runc';
  const spec = {
    ...configured,
    ...(topology === 'ha' && ({ topology } as const)),
    containers: hasDeployedNodes ? 'runc' : 'simulated',
    nodes: Math.max(Number(nodes), 1),
    userServices: state.services?.length ? state.services.map(({ file }) => file) : undefined,
  } as const;
  const keys = new Map<string, Buffer>([[files.keys, readFileSync(join(directory, files.keys))]]);
  if (encryption) keys.set(files.encryption, contentOf('encryptionProviderConfig', encryption));
  const options = { ...resolvedOptions(spec), addOns: state.addOns === true, spec };
  return {
    save: async (path) =>
      writeNewFile(
        path,
        (await link.bus()).requestMany(subjects.backup(), new Uint8Array(), { timeoutMs: chunkTimeout }),
      ),
    describe: async () => ({ options, hasDeployedNodes, keys, problems: [] }),
  };
}

/** `orrery restore --deployment`. */
export async function restore(link: DeploymentLink, source: string, terminal: Terminal): Promise<void> {
  await mustFit(link, source);
  const file = await openForReading(join(source, files.storage));
  const members = await membersOf(link);
  await restoreInto(members, file, bumpRevision).finally(() => file.close());
  await restartOnNewState(link, members, terminal);
  terminal.result(
    { directory: link.directory, members: members.members },
    `restored ${source} into the deployment ${link.directory}; each member keeps its earlier files in storage/damaged of its volume`,
  );
}

/** `orrery deployment reset-quorum`. */
export async function resetQuorum(directory: string, terminal: Terminal): Promise<void> {
  await using link = await DeploymentLink.open(directory);
  const members = await membersOf(link);
  const disk = new FileDisk(link.directory);
  await using cleanUp = new AsyncDisposableStack();
  const keep = async (chunks: AsyncIterable<Uint8Array>) => {
    await disk.remove(resetFile);
    await writeNewFile(join(link.directory, resetFile), chunks);
    return cleanUp.adopt(await openForReading(join(link.directory, resetFile)), (file) => file.close());
  };
  const source = await resetQuorumOf(members, keep, bumpRevision);
  if (source === undefined) return terminal.result({ isReset: false }, 'storage has a quorum, so nothing was reset');
  await restartOnNewState(link, members, terminal);
  await disk.remove(resetFile);
  terminal.warn(`writes that had not reached ${source} are lost`);
  terminal.result({ isReset: true, source }, `storage has a quorum again, with the data of ${source}`);
}

/** Tokens and certificates in the objects hold only with the cluster's own keys. */
async function mustFit({ directory, state }: DeploymentLink, source: string): Promise<void> {
  const { keys, options } = readBackup(source);
  const lasting = (file: unknown) => {
    const { authority, serviceAccountKey }: ClusterCertificates = JSON.parse(String(file));
    return [authority.key, serviceAccountKey];
  };
  const advice = `orrery deployment write NEW --from ${quoted(source)} makes a deployment for it`;
  if (!isDeepStrictEqual(lasting(keys.get(files.keys)), lasting(readFileSync(join(directory, files.keys)))))
    throw new UsageError(`${source} is of a cluster with other keys than ${directory}; ${advice}`);
  const { kubernetesVersion = '', encryptionProviderConfig: encryption } = state.spec ?? {};
  if (kubernetesVersion < (options.kubernetesVersion ?? ''))
    throw new UsageError(`${source} is of Kubernetes ${options.kubernetesVersion}, which is newer; ${advice}`);
  using work = mkdtempDisposableSync(join(tmpdir(), 'orrery-restore-'));
  const path = join(work.path, files.encryption);
  if (encryption) writeFileSync(path, contentOf('encryptionProviderConfig', encryption));
  const problem = await keyProblem(join(source, files.storage), encryption ? path : undefined);
  if (problem)
    throw new CommandError(`the encryption configuration of ${directory} does not decrypt ${source}; ${advice}`);
}

/** Also the members that run beyond the directory's count, which would otherwise keep the old state. */
async function membersOf(link: DeploymentLink) {
  const { directory, subjects, host, instances } = link;
  const last = Math.max(-1, ...instances.map(({ unit }) => possibleMembers.indexOf(unit)));
  const members = possibleMembers.slice(0, Math.max(last + 1, writtenReplicas(directory).get('storage') ?? 1));
  return { bus: await link.bus('storage'), subjects, host, members };
}

async function restartOnNewState(
  { platform, instances }: DeploymentLink,
  members: Awaited<ReturnType<typeof membersOf>>,
  terminal: Terminal,
): Promise<void> {
  await awaitVoters(members, votingTimeout);
  terminal.note('storage runs; restarting the other services');
  const others = instances.filter(({ program, state }) => state === 'running' && !unaffected.includes(program));
  if (others.length > 0) await platform.restart(others);
}
