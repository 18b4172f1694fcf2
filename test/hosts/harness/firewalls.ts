import { existsSync } from 'node:fs';
import { join } from 'node:path';
import { repository } from '../../support/orrery-command.ts';
import { closeInput, retried } from '../../support/test-machine.ts';
import type { Host } from './host.ts';

const unpacked = join(repository, 'node_modules/.cache/orrery/firewalls');

/** Only the host's own mounts get the packages. */
const install = `mount -t overlay -o "lowerdir=$1/usr:/usr" overlay /usr; cp -r "$1/etc/." /etc
  mount -t overlay -o "lowerdir=$1/lib:/usr/lib" overlay /usr/lib`;

/** Each with its distribution's defaults. The hosts have no systemd, so the link of an active unit is made here. */
const startScripts = {
  firewalld: `${install}; mkdir -p /run/dbus /run/systemd/units; dbus-daemon --system --fork
    policy=usr/share/polkit-1/actions/org.fedoraproject.FirewallD1; mount -t tmpfs tmpfs /\${policy%/*}
    cp "$1/$policy.server.policy.choice" /$policy.policy
    ln -s 0 /run/systemd/units/invocation:firewalld.service
    firewalld --nofork > /run/firewalld.out 2>&1 &
    ${retried('firewall-cmd --state > /dev/null 2>&1')}`,
  ufw: `${install}; cp /usr/share/ufw/iptables/*.rules /usr/share/ufw/ufw.conf /etc/ufw; ufw --force enable`,
  iptables: `${closeInput}; iptables -P FORWARD DROP`,
};

export type Firewall = keyof typeof startScripts;

export async function startFirewall(host: Host, firewall: Firewall): Promise<void> {
  if (!existsSync(unpacked)) throw new Error('the firewalls are not unpacked; run npm run setup -- --tests --long');
  await host.shell(startScripts[firewall], unpacked);
}
