import { readFile } from 'node:fs/promises';
import { errorMessage } from '@orrery/runtime';
import { namespaceTool } from './namespace-tools.driver.ts';
import { Namespaces } from './namespaces.driver.ts';

/** The sysctls by which distributions restrict user namespaces, with the value that does. */
const restrictions = {
  'kernel.apparmor_restrict_unprivileged_userns': '1',
  'kernel.unprivileged_userns_clone': '0',
  'user.max_user_namespaces': '0',
  'user.max_net_namespaces': '0',
};

export interface NamespacesProblem {
  readonly message: string;
  /** The sysctl that forbids them, with its current value. */
  readonly sysctl?: { readonly name: string; readonly value: string } | undefined;
}

/** Why local pods cannot have namespaces on this host; `undefined` if they can. It tries what a pod needs, and leaves nothing behind. */
export async function namespacesProblem(): Promise<NamespacesProblem | undefined> {
  if (process.platform !== 'linux') return { message: 'namespaces need Linux' };
  try {
    for (const name of ['unshare', 'nsenter', 'mount', 'ip', 'hostname'] as const) namespaceTool(name);
    const namespaces = await attempt(
      'create a user namespace',
      Namespaces.create(undefined, async () => undefined),
    );
    await tryInside(namespaces).finally(() => namespaces.close());
    return undefined;
  } catch (error) {
    return { message: errorMessage(error), sysctl: (error as NamespacesProblem).sysctl };
  }
}

async function tryInside(namespaces: Namespaces): Promise<void> {
  const unshare = namespaceTool('unshare');
  const mount = [unshare, '--mount', namespaceTool('mount'), '-n', '-t', 'tmpfs', 'tmpfs', '/dev'];
  const asUser = [unshare, '--map-user=1', '--map-group=1', '/bin/sh', '-c', ':'];
  await attempt('mount in a user namespace', namespaces.run(mount));
  await attempt('map a user ID, which needs util-linux 2.36 or later', namespaces.run(asUser));
  await attempt('create a veth pair', namespaces.ip(['link add eth0 type veth peer name eth1']));
  await attempt('enable IP forwarding in a network namespace', namespaces.sysctl('ip_forward', 1));
}

async function attempt<T>(action: string, work: Promise<T>): Promise<T> {
  try {
    return await work;
  } catch (cause) {
    const message = errorMessage(cause);
    const sysctl = /permi|no space/i.test(message) ? await restriction() : undefined;
    const reason = sysctl ? `: the sysctl ${sysctl.name} is ${sysctl.value}` : '';
    throw Object.assign(new Error(`cannot ${action}${reason} (${message})`, { cause }), { sysctl });
  }
}

async function restriction(): Promise<NamespacesProblem['sysctl']> {
  for (const [name, value] of Object.entries(restrictions)) {
    const current = await readFile(`/proc/sys/${name.replace('.', '/')}`, 'utf8').catch(() => '');
    if (current.trim() === value) return { name, value };
  }
  return undefined;
}
