import { quoted } from '../terminal/quoted.ts';
import { failed, type HostCheck, passed, programCheck } from './host-checks.ts';
import type { HostFacts, RootlessFacts } from './host-facts.ts';
import { idCount, subordinateIdsMin } from './subordinate-ids.ts';

/** What real containers need in place of root. None for root, and on other systems than Linux. */
export function rootlessChecks(facts: HostFacts): HostCheck[] {
  const { rootless } = facts;
  if (!rootless) return [];
  return [
    userNamespaceCheck(rootless),
    idCheck(rootless),
    programCheck(facts, 'newuidmap', 'containers'),
    programCheck(facts, 'slirp4netns', 'containers'),
    rootless.hasTun
      ? passed('tun', 'containers', '/dev/net/tun')
      : failed(
          'tun',
          'containers',
          'this user cannot open /dev/net/tun',
          'sudo modprobe tun; sudo chmod 0666 /dev/net/tun',
        ),
    rootless.hasBridgeFilter
      ? passed('br_netfilter', 'containers', 'loaded')
      : failed(
          'br_netfilter',
          'containers',
          'Services and NetworkPolicies need the kernel module br_netfilter',
          'sudo modprobe br_netfilter && echo br_netfilter | sudo tee /etc/modules-load.d/orrery.conf',
        ),
    delegationCheck(facts, rootless),
  ];
}

/** The checks for a cluster that runs in a user namespace. */
export function inPlaceOfRoot(checks: readonly HostCheck[], rootless: readonly HostCheck[]): readonly HostCheck[] {
  if (rootless.length === 0) return checks;
  return [...rootless, ...checks.filter(({ name }) => !['root', 'cgroups', 'firewalld'].includes(name))];
}

export function hasDelegatedCgroups({ delegatedControllers }: RootlessFacts): boolean {
  return ['cpu', 'memory', 'pids'].every((name) => delegatedControllers?.includes(name));
}

function userNamespaceCheck({ disablingSysctl: sysctl, restrictedBinary }: RootlessFacts): HostCheck {
  const name = 'user-namespaces';
  if (sysctl) {
    const fix = `sudo sysctl -w ${sysctl}=${sysctl.startsWith('user.max') ? 15_000 : 1}`;
    return failed(name, 'containers', `the sysctl ${sysctl} is 0`, fix);
  }
  if (restrictedBinary === undefined) return passed(name, 'containers', 'allowed');
  const path = restrictedBinary.replace(/["\\*?[\]{}^]/g, '\\$&');
  const rule = `abi <abi/4.0>, profile orrery "${path}" flags=(unconfined) { userns, }`;
  const fix = `printf '%s\\n' ${quoted(rule)} | sudo tee /etc/apparmor.d/orrery && sudo apparmor_parser -r /etc/apparmor.d/orrery`;
  return failed(name, 'containers', `AppArmor denies user namespaces to ${restrictedBinary}`, fix);
}

function idCheck({ user, uids, gids, firstFreeId }: RootlessFacts): HostCheck {
  const count = Math.min(idCount(uids), idCount(gids));
  if (count >= subordinateIdsMin) return passed('subordinate-ids', 'containers', `${count}`);
  const range = `${firstFreeId}-${firstFreeId + subordinateIdsMin}`;
  return failed(
    'subordinate-ids',
    'containers',
    `${user} has ${count} subordinate IDs in /etc/subuid and /etc/subgid, and images need ${subordinateIdsMin}`,
    `sudo usermod --add-subuids ${range} --add-subgids ${range} ${quoted(user)}`,
  );
}

function delegationCheck({ cgroups }: HostFacts, rootless: RootlessFacts): HostCheck {
  if (hasDelegatedCgroups(rootless)) return passed('cgroup-delegation', 'optional', 'cpu, memory and pids');
  const lacking = (fix: string) =>
    failed(
      'cgroup-delegation',
      'optional',
      'without a delegated cgroup v2, limits are not enforced, nothing is OOM-killed and pods have no metrics',
      fix,
    );
  if (cgroups?.version !== 2) return lacking('boot with systemd.unified_cgroup_hierarchy=1');
  if (!rootless.delegatedControllers)
    return lacking(`sudo loginctl enable-linger ${quoted(rootless.user)} && export XDG_RUNTIME_DIR=/run/user/$(id -u)`);
  const folder = '/etc/systemd/system/user@.service.d';
  return lacking(
    `sudo mkdir -p ${folder} && printf '[Service]\\nDelegate=cpu cpuset io memory pids\\n' | sudo tee ${folder}/delegate.conf && sudo systemctl daemon-reload`,
  );
}
