import { existsSync, linkSync, lstatSync, symlinkSync, unlinkSync, writeFileSync } from 'node:fs';
import { join, sep } from 'node:path';
import { familyVariable, killFamily, type Reaper } from '@orrery/runtime';
import { isFile } from './binary-files.driver.ts';
import { createPlace } from './container-files.driver.ts';
import { isWithin, outermostFirst, placeOf } from './container-paths.ts';
import { hostPathsOf, inheritedPathsOf } from './container-root.driver.ts';
import { HostProcess } from './host-process.driver.ts';
import { rewrite, withoutLeaderElection } from './plain-rewrites.ts';
import type { ContainerSetup, ProcessLauncher } from './process-launcher.ts';

const serviceAccount = '/var/run/secrets/kubernetes.io/serviceaccount';

interface PlainPod {
  readonly ip: string;
  readonly namespace: string;
  readonly apiServer: { readonly host: string; readonly port: number };
}

/** Runs a container's processes directly on the host, with a kubeconfig and rewritten paths. */
export function createPlainLauncher(setup: ContainerSetup, pod: PlainPod, reaper: Reaper): ProcessLauncher {
  const { build, directory, root, mounts } = setup;
  const directoryAt = (path: string) => createPlace(placeOf(path, mounts, root), 'directory');
  linkMounts(setup);
  const temporary = directoryAt('/tmp');
  const defaults = {
    HOME: temporary,
    TMPDIR: temporary,
    ...(process.platform === 'win32' && { USERPROFILE: temporary, TEMP: temporary, TMP: temporary }),
    KUBECONFIG: writeKubeconfig(setup, pod),
  };
  // A supervisor finds its processes by a mark of its own.
  const family = (build.mapping.supervise && build.mapping.env[familyVariable]) || reaper.familyPrefix + directory;
  const overrides = {
    KUBERNETES_SERVICE_HOST: pod.apiServer.host,
    KUBERNETES_SERVICE_PORT: String(pod.apiServer.port),
    ...build.mapping.env,
    [familyVariable]: family,
  };
  const [hostPaths, inheritedPaths] = [hostPathsOf(setup), inheritedPathsOf(setup)];
  const isOfHost = (path: string) =>
    inheritedPaths.some((own) => isWithin(path, own.path)) ||
    (placeOf(path, mounts, root).base === root && hostPaths.some((own) => isWithin(path, own.path)));
  const onHost = (text: string) => rewrite(text, pod.ip, (path) => (isOfHost(path) ? path : hostPathOf(path, setup)));
  return {
    spawn: ({ args, env, workingDir }) => {
      const ownArgs = withoutLeaderElection(args);
      if (ownArgs !== args) setup.notify('leader election is turned off, because it needs namespaces mode');
      const ownEnv = Object.entries(env).map(([name, value]) => [name, name === 'PATH' ? value : onHost(value)]);
      return HostProcess.spawn({
        argv: [...build.argv, ...ownArgs.map(onHost)],
        env: { ...defaults, ...Object.fromEntries(ownEnv), ...overrides },
        cwd: workingDir === undefined ? build.mapping.directory : directoryAt(workingDir),
        directory,
        reaper,
      });
    },
    close: async () => killFamily(family),
  };
}

/** For a path in a volume or in `/tmp`, the directory of a mounted file, and a file that the container's script has written. */
function hostPathOf(path: string, { mounts, root }: ContainerSetup): string | undefined {
  const { base, names } = placeOf(path, mounts, root);
  const found = join(base, ...names);
  const isOwn = base !== root || names[0] === 'tmp' || isFile(found) || (existsSync(found) && !existsSync(path));
  return isOwn ? found + (path.endsWith('/') ? sep : '') : undefined;
}

/** A process then finds a volume from a directory around it, as controller-runtime finds its certificates from `TMPDIR`. */
function linkMounts({ mounts, root }: ContainerSetup): void {
  const sorted = outermostFirst(mounts);
  for (const [index, mount] of sorted.entries()) {
    const path = createPlace(placeOf(mount.containerPath, sorted.slice(0, index), root), 'parents');
    const isLink = lstatSync(path, { throwIfNoEntry: false })?.isSymbolicLink();
    // An earlier pod may have left it in a persistent volume.
    if (isLink) unlinkSync(path);
    else if (existsSync(path)) continue;
    // Windows lets only administrators make a symlink to a file.
    if (mount.isFile && process.platform === 'win32') linkSync(mount.source, path);
    else symlinkSync(mount.source, path, 'junction');
  }
}

/** A pod without a service account gets one without credentials, so that no client falls back to another cluster. */
function writeKubeconfig(setup: ContainerSetup, { namespace, apiServer: { host, port } }: PlainPod): string {
  const [ca, tokenFile] = ['ca.crt', 'token'].map((name) => hostPathOf(`${serviceAccount}/${name}`, setup));
  const server = `https://${host.includes(':') ? `[${host}]` : host}:${port}`;
  const name = 'pod';
  const kubeconfig = {
    apiVersion: 'v1',
    kind: 'Config',
    clusters: [{ name, cluster: { server, 'certificate-authority': ca } }],
    // The JavaScript client knows only the second spelling.
    users: [{ name, user: { tokenFile, 'token-file': tokenFile } }],
    contexts: [{ name, context: { cluster: name, user: name, namespace } }],
    'current-context': name,
  };
  const path = join(setup.directory, 'kubeconfig');
  writeFileSync(path, JSON.stringify(kubeconfig, undefined, 2), { mode: 0o600 });
  return path;
}
