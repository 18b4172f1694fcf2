import { machineBridge } from './machine-claim.driver.ts';

export type Firewall = 'firewalld' | 'ufw' | 'iptables';

/**
 * For each firewall, the shell command that admits a cluster's pods and hosts. Hosts masquerade what pods send to other hosts' processes, and tunnels run
 * between the hosts' addresses.
 */
export function firewallRules(podCidr: string, hosts: readonly string[]): Record<Firewall, string> {
  const forEach = (command: string) => `for source in ${[podCidr, ...hosts].join(' ')}; do ${command}; done`;
  const trusting = (what: string) => `firewall-cmd --permanent --zone=trusted --add-${what}`;
  // These come before Orrery's rules, so they must not cover loopback addresses or cluster IPs.
  const rules = [
    'INPUT -s $source ! -d 127.0.0.0/8',
    `FORWARD -s $source -d ${podCidr}`,
    `FORWARD -s ${podCidr} -d $source`,
  ];
  return {
    firewalld: `${forEach(trusting('source=$source'))}; ${trusting(`interface=${machineBridge}`)}; firewall-cmd --reload`,
    ufw: forEach('ufw allow from $source; ufw route allow from $source'),
    iptables: forEach(rules.map((rule) => `iptables -I ${rule} -j ACCEPT`).join('; ')),
  };
}
