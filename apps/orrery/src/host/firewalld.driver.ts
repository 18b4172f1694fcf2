import { spawnSync } from 'node:child_process';
import { existsSync, lstatSync, readFileSync } from 'node:fs';
import { join } from 'node:path';
import type { Firewall } from './firewall-rules.ts';
import { machineBridge } from './machine-claim.driver.ts';

/** firewalld rejects in an nftables table of its own, which no iptables rule overrides. */
export const firewalldFix = `firewall-cmd --permanent --zone=trusted --add-interface=${machineBridge} && firewall-cmd --reload`;

/** Only root can ask iptables. */
export function activeFirewall(): Firewall | undefined {
  const dropsInput = () =>
    spawnSync('iptables', ['-S', 'INPUT'], { encoding: 'utf8' }).stdout?.includes('-P INPUT DROP');
  return firewallService() ?? (dropsInput() ? 'iptables' : undefined);
}

function firewallService(root = '/'): 'firewalld' | 'ufw' | undefined {
  try {
    // systemd keeps this link, which leads nowhere, while the unit is active.
    if (lstatSync(join(root, 'run/systemd/units/invocation:firewalld.service'), { throwIfNoEntry: false }))
      return 'firewalld';
    return /^ENABLED="?yes/m.test(readFileSync(join(root, 'etc/ufw/ufw.conf'), 'utf8')) ? 'ufw' : undefined;
  } catch {
    return undefined;
  }
}

/** Whether firewalld runs and does not trust the cluster's bridge. Users other than root cannot read its zones, and get `true` while it runs. */
export function firewalldBlocksPods(root = '/'): boolean {
  if (firewallService(root) !== 'firewalld') return false;
  const trusted = join(root, 'etc/firewalld/zones/trusted.xml');
  return !(existsSync(trusted) && readFileSync(trusted, 'utf8').includes(`<interface name="${machineBridge}"`));
}
