import { appendFileSync, mkdirSync, readFileSync, realpathSync, statSync } from 'node:fs';
import { join } from 'node:path';
import { CriError } from '@orrery/cri';
import type * as cri from '@orrery/proto/cri';
import { dial } from '@orrery/runtime';
import type { SandboxRecord } from '../cri-service/records.ts';
import type { ContainerPlan } from '../cri-service/runtime-driver.ts';
import { namespaceTool } from '../local-network/namespace-tools.driver.ts';
import type { Build } from '../local-process/binary-watch.driver.ts';
import { normalizePath } from '../local-process/container-paths.ts';
import { choosesCode } from '../local-process/host-code.ts';
import { createNamespaceLauncher } from '../local-process/namespace-launcher.driver.ts';
import type { ContainerSetup, Invocation } from '../local-process/process-launcher.ts';
import { containerCommand } from './container-command.ts';
import { supervisedContainer } from './supervised-container.ts';

export interface SupervisedOrder {
  readonly plan: ContainerPlan;
  readonly build: Build;
  /** The container's. */
  readonly folder: string;
  readonly sandbox: SandboxRecord;
  /** The sandbox's namespace files. */
  readonly namespaces: { readonly network?: string; readonly uts?: string };
  /** By their paths in a container. */
  readonly podFiles: Readonly<Record<string, string>>;
}

/** The part of a real container that its mapping's supervisor controls. */
export interface SupervisedBinary {
  /** When the container has started. */
  handOver(): void;
  /** Kills its processes. Twice is fine. */
  close(): Promise<void>;
}

/**
 * Prepares a binary to run as that of a local pod does, among the host's files, but with the network and volumes of a real pod. It stays root,
 * because the volumes have real owners. Throws `CriError`.
 */
export async function prepareSupervisedBinary(order: SupervisedOrder): Promise<SupervisedBinary> {
  const { build, sandbox, namespaces, podFiles } = order;
  const invocation = invocationOf(order);
  const enter = namespaces.network
    ? [namespaceTool('nsenter'), `--net=${namespaces.network}`, `--uts=${namespaces.uts}`]
    : [];
  const resolvConf = readFileSync(podFiles['/etc/resolv.conf'] ?? '', 'utf8');
  const identity = {
    network: { enter, resolvConf },
    hostname: sandbox.config.hostname,
    uid: 0,
    gid: 0,
    staysRoot: true,
  };
  const launcher = await createNamespaceLauncher(setUp(order, invocation), identity);
  const pod = {
    record: sandbox,
    dial: (port: number, signal?: AbortSignal) => dial(sandbox.ips[0] ?? '127.0.0.1', port, signal),
  };
  const stopping = new AbortController();
  return {
    handOver: () =>
      build.mapping.supervise?.(supervisedContainer({ launcher, sandbox: pod }, invocation, stopping.signal)),
    close() {
      stopping.abort();
      return launcher.close();
    },
  };
}

function invocationOf({ plan: { config }, build, sandbox }: SupervisedOrder): Invocation {
  const { argv, isInterpreted } = containerCommand(config, build.files, false);
  if (isInterpreted)
    throw new CriError(
      'unknown',
      `on a node with real containers, the command must be the binary itself, not ${argv[0]}`,
    );
  const variables = config.envs
    .filter(({ key }) => !choosesCode(key))
    .map(({ key, value }) => [key, new TextDecoder().decode(value)]);
  return {
    args: argv.slice(1),
    env: { HOSTNAME: sandbox.config.hostname, ...Object.fromEntries(variables) },
    workingDir: config.workingDir ? normalizePath(config.workingDir) : undefined,
  };
}

function setUp({ plan, build, folder }: SupervisedOrder, { workingDir }: Invocation): ContainerSetup {
  mkdirSync(join(folder, 'supervised', 'root'), { recursive: true });
  const directory = realpathSync(join(folder, 'supervised'));
  const notify = (text: string) => appendFileSync(join(folder, 'stderr'), `orrery: ${text}\n`);
  return {
    build,
    directory,
    root: join(directory, 'root'),
    mounts: plan.config.mounts.map(mountOf),
    workingDir,
    notify,
  };
}

function mountOf({ containerPath, hostPath, readonly, image }: cri.Mount): ContainerSetup['mounts'][number] {
  if (image?.image) throw new CriError('unknown', `a local binary cannot mount the image volume at ${containerPath}`);
  const source = realpathSync(hostPath);
  return {
    containerPath: normalizePath(containerPath),
    source,
    isFile: !statSync(source).isDirectory(),
    isReadOnly: readonly,
  };
}
