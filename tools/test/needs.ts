/**
 * What a test needs of the host beyond Node and a POSIX shell. A need is `root`, `linux` or the name of a binary on `PATH`.
 *
 *   a whole file      `@needs etcd, etcdctl` in the comment at its very top
 *   a block, a test   `[needs nats-server]` in its title
 *
 * Any need but `linux` puts a test into the system tier. A test with an unmet need is skipped, and the summary says why.
 */

/** What every `*.machine.test.ts` needs without saying so. */
const machineNeeds = ['root', 'nats-server', 'runc', 'ip', 'iptables', 'busybox', 'kubectl'];

/** `storage` is the value of `ORRERY_TEST_STORAGE`. */
export function needsOfFile(path: string, text = '', storage?: string): string[] {
  return [
    ...(path.endsWith('.machine.test.ts') ? machineNeeds : []),
    ...(storage === 'etcd' ? ['etcd', 'etcdctl'] : []),
    ...pragmaNeeds(text),
  ];
}

/** Machine tests take turns, unless they have a `TestMachine` or a qemu `Guest`, with its own network, mounts and cgroups. */
export function sharesHost(path: string, text: string): boolean {
  return (
    path.endsWith('.machine.test.ts') &&
    !/new (TestMachine|RootlessMachine|Guest|HostNetwork|DockerEngine|Laptop)\(/.test(text)
  );
}

/** A file with `@alone` in the comment at its very top judges faults in real time, so no other file runs beside it. */
export function runsAlone(text: string): boolean {
  return /@alone\b/.test(topComment(text));
}

export function pragmaNeeds(text: string): string[] {
  return [...topComment(text).matchAll(/@needs ([^*\n]+)/g)].flatMap(([, list = '']) => names(list));
}

export function topComment(text: string): string {
  return /^\/\*\*.*?\*\//s.exec(text)?.[0] ?? '';
}

export function needsOfTitle(title: string): string[] {
  return [...title.matchAll(/\[needs ([^\]]+)\]/g)].flatMap(([, list = '']) => names(list));
}

function names(list: string): string[] {
  return list.split(/[\s,]+/).filter((name) => name !== '');
}

/** The parts of jest-circus' tree of blocks and tests that we use. */
export interface TestNode {
  name: string;
  mode?: unknown;
  children?: readonly TestNode[];
}

/** Skips each test below `node` with an unmet need. Jest reports no reason for a skip, so it goes into the title. */
export function skipUnmet(node: TestNode, inherited: readonly string[], lack: (need: string) => string | undefined) {
  const needs = [...inherited, ...needsOfTitle(node.name)];
  if (node.children !== undefined) {
    for (const child of node.children) skipUnmet(child, needs, lack);
    return;
  }
  const reason = needs.map(lack).find((found) => found !== undefined);
  if (reason === undefined) return;
  node.mode = 'skip';
  node.name += ` [skipped: ${reason}]`;
}

/** The reason that {@link skipUnmet} put into a title. */
export function skipReason(title: string): string | undefined {
  return / \[skipped: (.+)\]$/.exec(title)?.[1];
}
