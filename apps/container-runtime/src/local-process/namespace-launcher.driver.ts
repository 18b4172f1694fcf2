import { execFile, spawn } from 'node:child_process';
import { once } from 'node:events';
import { text } from 'node:stream/consumers';
import type { Milliseconds } from '@orrery/runtime';
import type { AttachedPod } from '../local-network/local-network.ts';
import { namespaceTool } from '../local-network/namespace-tools.driver.ts';
import { prepareRoot } from './container-root.driver.ts';
import { HostProcess, readPid } from './host-process.driver.ts';
import type { ContainerSetup, Invocation, ProcessLauncher } from './process-launcher.ts';

const mountTimeout: Milliseconds = 60_000;
let envExpands: Promise<boolean> | undefined;

/**
 * PID 1 of a container. It exits when its input ends, hence also with a killed launcher, and the kernel then kills the rest. It reads in a subshell,
 * because a shell reaps orphans only while it waits. `/proc` is still the host's, so the PID is too. Where a container engine masks parts of `/proc`, a
 * new one cannot be mounted.
 */
const initScript = `set -e
"$1" -n -c -a --fstab "$2"
"$1" -n -t proc proc "$3/proc" 2>/dev/null || "$1" -n --rbind /proc "$3/proc"
read -r pid rest </proc/self/stat
echo "$pid"
(read -r line) || :`;

interface PodIdentity {
  readonly network: Pick<AttachedPod, 'enter' | 'resolvConf'>;
  readonly hostname: string;
  readonly uid: number;
  readonly gid: number;
  /** The process keeps the capabilities of the pod's user namespace. */
  readonly staysRoot?: boolean;
}

/** Gives a container its own mount and PID namespaces, inside its pod's. */
export async function createNamespaceLauncher(setup: ContainerSetup, pod: PodIdentity): Promise<ProcessLauncher> {
  const [binary = ''] = setup.build.argv;
  if (binary.includes('=')) throw new Error(`cannot run ${binary} in namespaces mode: its path contains "="`);
  const fstab = prepareRoot(setup, etcFiles(pod));
  const [wrapper = '', ...args] = [
    ...pod.network.enter,
    ...[namespaceTool('unshare'), '--mount', '--pid', '--fork', '--kill-child'],
    ...['/bin/sh', '-c', initScript, 'orrery-container', namespaceTool('mount'), fstab, setup.root],
  ];
  const init = spawn(wrapper, args, { cwd: '/', env: {}, detached: true });
  await once(init, 'spawn');
  const [exited, errors] = [once(init, 'exit'), text(init.stderr)];
  const timer = setTimeout(() => init.kill('SIGKILL'), mountTimeout);
  const initPid = await readPid(init.stdout).finally(() => clearTimeout(timer));
  if (initPid === undefined)
    throw new Error(`cannot mount the container's files: ${(await errors).trim() || 'timeout'}`);
  return {
    spawn: (invocation) => spawnInside(initPid, invocation, setup, pod),
    close: async () => {
      init.stdin.destroy();
      await exited;
    },
  };
}

/**
 * All wrappers but `env` run from the host's root. They carry the pod's variables as `E0`, `E1` and so on, which affects none of them. The shell stays
 * as the parent, since nsenter would stop for good along with a stopped child; its own "Killed" is discarded.
 */
async function spawnInside(initPid: number, invocation: Invocation, setup: ContainerSetup, pod: PodIdentity) {
  const { mapping, argv } = setup.build;
  const variables = Object.entries({ HOME: '/tmp', ...invocation.env, ...mapping.env });
  const user = pod.staysRoot ? '' : `--map-user=${pod.uid} --map-group=${pod.gid}`;
  const script = `exec 4>&2 2>/dev/null
(read -r pid rest </proc/self/stat; echo "$pid" >&3
exec "$UNSHARE" ${user} --root="$ROOT" --wd="$WD" \
/usr/bin/env ${await envArguments(variables.length)} "$@" 2>&4 3>&- 4>&-)
exit $?`;
  return HostProcess.spawn({
    argv: [
      ...pod.network.enter,
      ...[namespaceTool('nsenter'), `--target=${initPid}`, '--mount', '--pid'],
      ...['/bin/sh', '-c', script, 'orrery-process', ...argv, ...invocation.args],
    ],
    env: {
      UNSHARE: namespaceTool('unshare'),
      ROOT: setup.root,
      WD: invocation.workingDir ?? mapping.directory,
      ...Object.fromEntries(variables.map(([name, value], index) => [`E${index}`, `${name}=${value}`])),
    },
    cwd: '/',
    directory: setup.directory,
    reportsPid: true,
  });
}

/** An `env` that expands the variables itself keeps their values out of `ps`. BusyBox's cannot. */
async function envArguments(count: number): Promise<string> {
  const references = (length: number) => Array.from({ length }, (_, index) => `"\${E${index}}"`).join(' ');
  envExpands ??= new Promise((resolve) => {
    execFile('/usr/bin/env', ['-S', `-i -- ${references(1)}`], { env: { E0: 'a=b c' } }, (_, output) =>
      resolve(output === 'a=b c\n'),
    );
  });
  return (await envExpands) ? `-S '-i -- ${references(count)}'` : `-i -- ${references(count)}`;
}

function etcFiles({ network, hostname, uid, gid }: PodIdentity): Record<string, string> {
  return {
    '/etc/hostname': `${hostname}\n`,
    '/etc/resolv.conf': network.resolvConf ?? '',
    '/etc/nsswitch.conf': 'passwd: files\ngroup: files\nhosts: files dns\n',
    '/etc/passwd': `root:x:0:0::/tmp:/bin/sh\nnonroot:x:${uid}:${gid}::/tmp:/bin/sh\n`,
    '/etc/group': `root:x:0:\nnonroot:x:${gid}:\n`,
  };
}
