import { machineBridge } from './machine-claim.driver.ts';

export type Firewall = 'firewalld' | 'ufw' | 'iptables';

/** The ports of a cluster that depend on its options. */
export interface ChosenPorts {
  readonly api?: number | undefined;
  /** `--server-ports`. */
  readonly servers?: string | undefined;
}

/** Each as `FIRST-LAST/PROTOCOL` or `PORT/PROTOCOL`. SECURITY.md says what they are. */
function clusterPorts({ api = 6443, servers = '6460-6499' }: ChosenPorts): string[] {
  const range = servers === 'random' ? '32768-60999' : servers;
  const tcp = [api, '6451-6453', range, 10_250, '10256-10257', 10_259];
  return [...tcp.map((port) => `${port}/tcp`), ...[4789, range].map((port) => `${port}/udp`)];
}

const permanent = 'firewall-cmd --permanent';

/** A zone that forwards pods' traffic, and lets them reach only `ports` of the host: its rich rules do not apply to forwarding. */
function podZone(ports: readonly string[]): string {
  const zone = `${permanent} --zone=orrery`;
  return [
    `${permanent} --new-zone=orrery || true`,
    `${zone} --set-target=ACCEPT`,
    `${zone} --change-interface=${machineBridge}`,
    `${zone} --add-rich-rule='rule priority=32767 reject' --add-protocol=ipv6-icmp ${ports.map((port) => `--add-port=${port}`).join(' ')}`,
  ].join('; ');
}

/** For a cluster on one host. firewalld rejects in an nftables table of its own, which no iptables rule overrides. */
export function firewalldRules({ api }: ChosenPorts = {}): string {
  return `${podZone(clusterPorts({ api, servers: '62000-62999' }))}; firewall-cmd --reload`;
}

/**
 * For each firewall, the shell command that admits a cluster's pods and hosts to the cluster's ports, and to its pods. Hosts masquerade what pods send to
 * other hosts' processes, so the hosts get no further port either.
 */
export function firewallRules(
  podCidr: string,
  hosts: readonly string[],
  chosen: ChosenPorts = {},
): Record<Firewall, string> {
  const ports = clusterPorts(chosen);
  const forEach = (sources: readonly string[], commands: readonly string[]) =>
    `for source in ${sources.join(' ')}; do ${commands.join('; ')}; done`;
  const byProtocol = ['tcp', 'udp'].map((protocol) => {
    const own = ports.filter((port) => port.endsWith(protocol));
    return { protocol, list: own.map((port) => port.slice(0, -4).replace('-', ':')).join() };
  });
  // These come before Orrery's rules, so they must not cover loopback addresses or cluster IPs.
  const rules = [
    ...byProtocol.map(
      ({ protocol, list }) => `INPUT -s $source ! -d 127.0.0.0/8 -p ${protocol} -m multiport --dports ${list}`,
    ),
    `FORWARD -s $source -d ${podCidr}`,
    `FORWARD -s ${podCidr} -d $source`,
  ];
  const [service, policy] = [`${permanent} --service=orrery`, `${permanent} --policy=orrery-hosts`];
  const fromSource = (what: string) => `--add-rich-rule="rule family=ipv4 source address=$source ${what} accept"`;
  return {
    firewalld: [
      podZone(ports),
      `${permanent} --zone=orrery --change-source=${podCidr}`,
      `${permanent} --new-service=orrery || true`,
      `${service} ${ports.map((port) => `--add-port=${port}`).join(' ')}`,
      `${permanent} --new-policy=orrery-hosts || true`,
      `${policy} --add-ingress-zone=ANY --add-egress-zone=orrery`,
      forEach(hosts, [
        `${permanent} ${fromSource('service name=orrery')}`,
        `${policy} ${fromSource(`destination address=${podCidr}`)}`,
      ]),
      'firewall-cmd --reload',
    ].join('; '),
    ufw: forEach(
      [podCidr, ...hosts],
      [
        ...byProtocol.map(({ protocol, list }) => `ufw allow proto ${protocol} from $source to any port ${list}`),
        'ufw route allow from $source',
      ],
    ),
    iptables: forEach(
      [podCidr, ...hosts],
      rules.map((rule) => `iptables -I ${rule} -j ACCEPT`),
    ),
  };
}
