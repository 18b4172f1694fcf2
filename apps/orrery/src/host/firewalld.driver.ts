import { spawnSync } from 'node:child_process';
import { existsSync, lstatSync, readFileSync } from 'node:fs';
import { join } from 'node:path';
import type { Firewall } from './firewall-rules.ts';
import { machineBridge } from './machine-claim.driver.ts';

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

/** Whether firewalld runs and has the cluster's bridge in no zone that admits pods. Users other than root cannot read its zones, and get `true` while it runs. */
export function firewalldBlocksPods(root = '/'): boolean {
  if (firewallService(root) !== 'firewalld') return false;
  const zones = ['orrery', 'trusted'].map((zone) => join(root, `etc/firewalld/zones/${zone}.xml`));
  return !zones.some(
    (zone) => existsSync(zone) && readFileSync(zone, 'utf8').includes(`<interface name="${machineBridge}"`),
  );
}
