import { execFile, spawn } from 'node:child_process';
import { once } from 'node:events';
import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { promisify } from 'node:util';
import { NatsBus, Subjects } from '@orrery/bus';
import { UsageError } from '@orrery/cluster/basics';
import { readState, recordStorageReplicas } from '@orrery/deploy';
import { createLogger, type Milliseconds, systemHost } from '@orrery/runtime';
import type { ServiceFile } from '@orrery/service';
import { resizeMembers } from '@orrery/storage';
import type { Terminal } from '../../terminal/terminal.ts';

const membersMax = 5;
const timeout: Milliseconds = 300_000;

type Work = (connection: Parameters<typeof resizeMembers>[0]) => Promise<void>;

/** `orrery deployment scale-storage`. A pod runs before it becomes a member, and stops only after its removal. */
export async function scaleStorage(directory: string, text: string, terminal: Terminal): Promise<void> {
  const state = readState(directory);
  if (state === undefined) throw new UsageError(`${directory} holds no deployment; orrery deployment write makes one`);
  const { settings } = configOf(directory, 'storage');
  if (!settings.joinsIfUnlisted)
    throw new UsageError(`${directory} is from an earlier release: run orrery deployment write, and apply the result`);
  // A first member that came back with an empty volume would found a cluster, and not join one.
  const [count, least] = [Number(text), settings.members.length];
  if (!/^\d$/.test(text) || count < least || count > membersMax)
    throw new UsageError(`this deployment takes ${least} to ${membersMax} storage members, not "${text}"`);
  const { namespace, topology } = state.flags;
  const names = Array.from({ length: membersMax }, (_, at) => `storage-${at + 1}`);
  const members = names.slice(0, count);
  const scale = async () => {
    await recordStorageReplicas(directory, state, count);
    await kubectl(namespace, 'scale', 'statefulset/storage', `--replicas=${count}`);
  };
  const running = Number(await kubectl(namespace, 'get', 'statefulset/storage', '-o=jsonpath={.spec.replicas}'));
  // Connecting first proves that kubectl's context has this deployment, and not another in the same namespace.
  const resize: Work = async (connection) => {
    if (count > running) await scale();
    for await (const step of resizeMembers(connection, members, timeout)) terminal.note(step);
  };
  if (state.flags['nats-url']) await withExternalBus(directory, namespace, resize);
  else await withBus(directory, namespace, topology === 'ha' ? 'nats-cluster' : 'nats', resize);
  await scale();
  const claims = names.slice(count).map((name) => `pvc/data-${name}`);
  if (claims.length > 0) await kubectl(namespace, 'delete', '--ignore-not-found', '--timeout=5m', ...claims);
  terminal.result({ members }, `storage has the members ${members.join(', ')}`);
}

function configOf(directory: string, service: string) {
  return JSON.parse(readFileSync(join(directory, service, 'config', `${service}.json`), 'utf8'));
}

async function kubectl(namespace: string, ...args: string[]): Promise<string> {
  try {
    return (await promisify(execFile)('kubectl', [`--namespace=${namespace}`, ...args])).stdout;
  } catch (error) {
    throw Object(error).code === 'ENOENT' ? new UsageError('this command needs kubectl on PATH') : error;
  }
}

/** With the API servers' credentials, which may call storage. */
async function withBus(directory: string, namespace: string, service: string, work: Work): Promise<void> {
  const args = [`--namespace=${namespace}`, 'port-forward', '--address=127.0.0.1', `service/${service}`, ':4222'];
  const forwarder = spawn('kubectl', args, { stdio: ['ignore', 'pipe', 'inherit'] });
  try {
    const [line] = await Promise.race([once(forwarder.stdout, 'data'), once(forwarder, 'exit')]);
    const [server] = /127\.0\.0\.1:\d+/.exec(String(line)) ?? [];
    if (server === undefined) throw new Error(`kubectl cannot forward a port to service/${service}`);
    const { cluster, bus: access } = configOf(directory, 'apiserver');
    const certFile = join(directory, 'bus.pem');
    const tls = { caFile: join(directory, 'bus-ca.pem'), certFile, keyFile: certFile };
    await connected({ cluster, bus: { ...access, servers: [server], tls } }, work);
  } finally {
    forwarder.kill();
  }
}

/** The user's own NATS is reached without kubectl, so storage's Secret has to prove the context. */
async function withExternalBus(directory: string, namespace: string, work: Work): Promise<void> {
  const secret = await kubectl(namespace, 'get', 'statefulset/storage', '-o=jsonpath={.spec..secretName}');
  const file = await kubectl(namespace, 'get', `secret/${secret}`, '-o=jsonpath={.data.storage\\.json}');
  if (!Buffer.from(file, 'base64').includes(configOf(directory, 'storage').accountOwner.id))
    throw new UsageError(`the namespace ${namespace} of kubectl's context has another deployment than ${directory}`);
  await connected(JSON.parse(readFileSync(join(directory, 'bus.json'), 'utf8')), work);
}

async function connected(file: Required<Pick<ServiceFile<unknown>, 'cluster' | 'bus'>>, work: Work): Promise<void> {
  const host = systemHost({ dataFolder: '.', logger: createLogger({ level: 'error' }) });
  const bus = await NatsBus.connect({ ...host, ...file.bus });
  await work({ bus, subjects: new Subjects(file.cluster), host }).finally(() => bus.close());
}
