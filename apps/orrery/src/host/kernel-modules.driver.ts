import { existsSync, readFileSync } from 'node:fs';
import { release } from 'node:os';
import { join } from 'node:path';

/** What the rules of kube-proxy, the pod network and hostPorts use. `nft_compat` lets iptables-nft use the others. */
const needed = [
  ...['br_netfilter', 'nft_compat', 'xt_addrtype', 'xt_comment', 'xt_conntrack', 'xt_mark'],
  ...['xt_MASQUERADE', 'xt_multiport', 'xt_nat', 'xt_statistic'],
];

export interface KernelModules {
  readonly release: string;
  /** Neither built in, loaded nor installed. */
  readonly missing: readonly string[];
}

/** `undefined` where the running kernel's modules are not listed, as in a container. */
export function iptablesModules(root = '/', kernel = release()): KernelModules | undefined {
  const directory = join(root, 'lib/modules', kernel);
  const lists = ['modules.dep', 'modules.builtin'].map((name) => join(directory, name));
  if (!lists.every((list) => existsSync(list))) return undefined;
  const files = lists.flatMap((list) => readFileSync(list, 'utf8').split('\n')).map((line) => line.split(':')[0] ?? '');
  const builtIn = new Set(readFileSync(join(directory, 'modules.builtin'), 'utf8').split('\n'));
  // Some distributions list the modules of packages that are not installed.
  const isThere = (name: string) =>
    existsSync(join(root, 'sys/module', name)) ||
    files.some((file) => file.includes(`/${name}.ko`) && (builtIn.has(file) || existsSync(join(directory, file))));
  return { release: kernel, missing: needed.filter((name) => !isThere(name)) };
}
