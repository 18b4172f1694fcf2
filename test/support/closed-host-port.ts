import { kubectlPath } from './kubectl-versions.ts';
import { retried, type TestMachine, unanswered } from './test-machine.ts';

/** Checks that `pod` reaches a server of the host at `address` only while a rule of the host's closed firewall admits it. */
export async function checkHostPortIsClosed(machine: TestMachine, pod: string, address: string): Promise<void> {
  const [url, rule] = [`http://${address}:5432/hostname`, 'INPUT -p tcp --dport 5432 -j ACCEPT'];
  await machine.shell(
    `busybox httpd -f -p 5432 -h /proc/sys/kernel & trap "kill $!" EXIT
    ${retried(`curl -fs ${url}`)}
    "$1" exec ${pod} -- sh -c "$2"
    iptables -w -A ${rule}; "$1" exec ${pod} -- wget -qO- ${url}; iptables -w -D ${rule}`,
    kubectlPath(),
    unanswered(url),
  );
}
