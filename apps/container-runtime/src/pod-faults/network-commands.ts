import type { Fault } from '@orrery/proto/chaos';

/** A command in a pod's network namespace, and the one that reverts it. */
export interface Step {
  readonly apply: readonly string[];
  readonly revert: readonly string[];
}

/** The steps of `cut`, `lose`, `delay` or `dns-error` for a pod with these addresses. Loopback is spared. */
export function networkSteps(fault: Fault, podIps: readonly string[]): Step[] {
  if (fault.kind === 'delay') {
    const qdisc = (verb: string) => ['tc', 'qdisc', verb, 'dev', 'eth0', 'root', 'netem'];
    return [{ apply: [...qdisc('add'), 'limit', '100000', 'delay', `${fault.delayMs}ms`], revert: qdisc('del') }];
  }
  const share = fault.rate < 1 ? ['-m', 'statistic', '--mode', 'random', '--probability', fault.rate.toFixed(6)] : [];
  return [...new Set(podIps.map(isIpv6))].flatMap((ipv6) =>
    rulesOf(fault, ipv6).map((rule) => {
      const command = (verb: string) => [ipv6 ? 'ip6tables' : 'iptables', '-w', verb, ...rule, ...share];
      return { apply: command('-I'), revert: command('-D') };
    }),
  );
}

function rulesOf({ kind, inbound, outbound, sourceIps }: Fault, ipv6: boolean): string[][] {
  if (kind === 'dns-error')
    return ['udp', 'tcp'].map((protocol) => [
      'OUTPUT',
      '!',
      '-o',
      'lo',
      '-p',
      protocol,
      '--dport',
      '53',
      '-j',
      'REJECT',
    ]);
  const sources = sourceIps.filter((ip) => isIpv6(ip) === ipv6);
  if (sourceIps.length > 0) return sources.length > 0 ? [['INPUT', '-s', sources.join(','), '-j', 'DROP']] : [];
  return [
    ...(inbound ? [['INPUT', '!', '-i', 'lo', '-j', 'DROP']] : []),
    ...(outbound ? [['OUTPUT', '!', '-o', 'lo', '-j', 'DROP']] : []),
  ];
}

function isIpv6(ip: string): boolean {
  return ip.includes(':');
}

/** Applies the steps, prints a line, and reverts those that succeeded when its input ends. */
export function holdingScript(steps: readonly Step[]): string {
  const line = (words: readonly string[]) => words.map(shellQuoted).join(' ');
  const applied = steps.map(
    ({ apply, revert }) => `${line(apply)} || exit 1; revert=${shellQuoted(`${line(revert)};`)}$revert`,
  );
  return [`revert=; trap 'eval "$revert"' EXIT; trap exit TERM INT HUP PIPE`, ...applied, 'echo; read -r _'].join('\n');
}

export function shellQuoted(word: string): string {
  return `'${word.replaceAll("'", `'\\''`)}'`;
}
