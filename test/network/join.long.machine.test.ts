import { afterAll, beforeAll, describe, expect, it, jest } from '@jest/globals';
import { checkBuiltInPolicies } from '../support/built-in-policies.fixture.ts';
import { kubectlPath } from '../support/kubectl-versions.ts';
import { succeeded } from '../support/orrery-command.ts';
import { retried, TestMachine, unanswered } from '../support/test-machine.ts';
import { webPod, webService } from '../support/web.fixture.ts';

jest.setTimeout(180_000);

/** `first` runs the cluster and shares a link with `near`. `far` lies behind the router, which knows no pods. */
const [router, first, near, far] = [new TestMachine(), new TestMachine(), new TestMachine(), new TestMachine()];
const machines = [first, near, far];
const names = ['node-1', 'near', 'far'];
const states = () => Promise.all(machines.map((machine) => machine.state()));
let untouched: string[];
/** The arguments that `orrery token create` has printed. */
let join: string[];

async function connect(machine: TestMachine, link: 1 | 2, host: number): Promise<void> {
  await machine.plugInto(router, `port${host}`, 1400);
  await router.shell(`ip link set port${host} master link${link}`);
  await machine.shell(`ip address add 198.18.${link}.${host}/24 dev eth0; ip route add default via 198.18.${link}.254
    ip address add 2001:db8:${link}::${host}/64 dev eth0 nodad
    ${retried('ip -brief address show eth0 | grep UP.*fe80')}`);
}

const addressesOf = async (pod: string) =>
  (await first.kubectl('get', 'pod', pod, '-o', 'jsonpath={..podIPs[*].ip}')).split(' ');
const fetchIn = (pod: string, url: string) => first.inPod(pod, retried(`timeout 2 wget -qO- ${url}`));
const waitFor = (condition: string, ...what: string[]) =>
  first.kubectl('wait', `--for=${condition}`, ...what, '--timeout=120s');
const moveFar = (from: number, to: number) =>
  far.shell(
    `ip address del 198.18.2.${from}/24 dev eth0; ip address add 198.18.2.${to}/24 dev eth0; ip route replace default via 198.18.2.254`,
  );

beforeAll(async () => {
  await Promise.all([router, ...machines].map((machine) => machine.start()));
  await router.shell(`echo 1 > /proc/sys/net/ipv4/ip_forward; iptables -P FORWARD ACCEPT; ip6tables -P FORWARD ACCEPT
    for n in 1 2; do ip link add link$n up address 02:00:00:00:00:0$n type bridge; ip address add 198.18.$n.254/24 dev link$n; done`);
  await Promise.all([connect(first, 1, 1), connect(near, 1, 2), connect(far, 2, 3)]);
  untouched = await states();
  await first.up('--dual-stack', '--pod-traffic=routed', '--node-ip', '198.18.1.1,2001:db8:1::1');
  join = succeeded(await first.orrery('token', 'create'))
    .trim()
    .split(' ')
    .slice(1);
});
afterAll(() => Promise.all([router, ...machines].map((machine) => machine.remove())));

describe('orrery join', () => {
  it.each([
    ['--token=abcdef.0123456789abcdef', 'the token is unknown or has expired'],
    [`--discovery-token-ca-cert-hash=sha256:${'0'.repeat(64)}`, 'does not have the hash'],
    ['--node-name=node-1', 'the cluster has a node node-1 already'],
    ['--node-ip=198.18.1.9,2001:db8:1::2', 'no interface of this host has the address 198.18.1.9'],
  ])('refuses %s', async (flag, message) => {
    expect((await near.orrery(...join, '--node-name=near', flag)).stderr).toContain(message);
  });

  it("refuses a machine that uses the cluster's addresses", async () => {
    await far.shell('ip route add 10.100.0.0/16 dev eth0');
    expect((await far.orrery(...join, '--node-name=far')).stderr).toContain('routes 10.100.0.0/16 to eth0');
    await far.shell('ip route del 10.100.0.0/16');
  });

  it('makes nodes that run pods', async () => {
    (await Promise.all([near.orrery(...join, '--node-name=near'), far.orrery(...join, '--node-name=far')])).map(
      succeeded,
    );
    const tolerations = [
      { key: 'node.kubernetes.io/unreachable', operator: 'Exists', effect: 'NoExecute', tolerationSeconds: 0 },
    ];
    await first.apply(
      ...names.map((name) => webPod(name, name)),
      webPod('impatient', 'near', { tolerations }),
      webService('web', 'far', 80),
    );
    await waitFor('condition=Ready', 'pods', '--all');
  });
});

describe('joined machines', () => {
  it.each([
    ['near', 'eth0'],
    ['far', 'orrery-vxlan'],
  ])('reach the pod %s through %s, in both families and without NAT', async (pod, device) => {
    const [[from4, from6], [to4, to6]] = [await addressesOf('node-1'), await addressesOf(pod)];
    expect(await fetchIn('node-1', `${to4}:8080/cgi-bin/client`)).toBe(from4);
    expect(await fetchIn('node-1', `[${to6}]:8086/cgi-bin/client`)).toBe(`[${from6}]`);
    expect(await first.shell(`ip route get ${to4}`)).toContain(`dev ${device}`);
  });

  it('carry full packets through the tunnel, to a service by its name and by a node port', async () => {
    expect(await first.inPod('far', 'head -c 500000 /dev/zero > /www/big; cat /sys/class/net/eth0/mtu')).toBe('1350');
    expect(await fetchIn('near', 'web/big -O /big && wc -c < /big')).toBe('500000');
    expect(await router.fetch('http://198.18.1.2:30080/')).toBe('far');
  });

  it('apply NetworkPolicies to cluster DNS and the ingress controller of the first machine', async () => {
    await first.kubectl('create', 'ingress', 'web', '--default-backend=web:80');
    await checkBuiltInPolicies(first, { namespace: 'default', pod: 'near', ingress: 'web' });
    await first.kubectl('delete', 'ingress', 'web');
  });

  it.each(names)('serve logs, proxies and forwarded ports of %s through the API server', async (name) => {
    expect(await first.kubectl('logs', name)).toBe(name);
    expect(await first.kubectl('get', '--raw', `/api/v1/namespaces/default/pods/${name}:8080/proxy/`)).toBe(name);
    expect(await first.kubectl('get', '--raw', `/api/v1/nodes/${name}/proxy/pods`)).toContain(`"name":"${name}"`);
    const port = 7000 + names.indexOf(name);
    const forward = `"$1" port-forward ${name} ${port}:8080 >&2 & trap "kill $!" EXIT; ${retried(`curl -fs 127.0.0.1:${port}`)}`;
    expect(await first.shell(forward, kubectlPath())).toBe(name);
  });
});

// The cluster takes most of a minute to give a node up; the other faults happen meanwhile.
describe('while a machine is cut off', () => {
  beforeAll(() => router.shell('ip link set port2 nomaster'));

  it('policies hold on the others, in both families', async () => {
    const [ipv4, ipv6] = await addressesOf('node-1');
    const spec = { podSelector: { matchLabels: { app: 'far' } }, policyTypes: ['Egress'] };
    const allow = (cidr: string) =>
      first.apply({
        apiVersion: 'networking.k8s.io/v1',
        kind: 'NetworkPolicy',
        metadata: { name: 'only' },
        spec: { ...spec, egress: [{ to: [{ ipBlock: { cidr } }] }, { ports: [{ protocol: 'UDP', port: 53 }] }] },
      });
    await allow('0.0.0.0/0');
    await first.inPod('far', retried(unanswered(`[${ipv6}]:8086`)));
    await allow(`${ipv6}/128`);
    await first.inPod('far', retried(unanswered(`${ipv4}:8080`)));
    expect(await fetchIn('far', `[${ipv6}]:8086`)).toBe('node-1');
    expect(await fetchIn('far', 'web')).toBe('far');
  });

  it('another changes its address and keeps its pods', async () => {
    await moveFar(3, 33);
    await waitFor('jsonpath={.status.addresses[0].address}=198.18.2.33', 'node/far');
    expect(await fetchIn('node-1', 'web')).toBe('far');
    expect(await first.inPod('far', 'wc -c < /www/big')).toBe('500000');
  });

  it('another leaves, and comes back without a token', async () => {
    succeeded(await far.orrery('down'));
    await moveFar(33, 3);
    expect(await far.state()).toBe(untouched[2]);
    succeeded(await far.orrery('join', '198.18.1.1:6443'));
    expect(await fetchIn('node-1', 'web')).toBe('far');
  });

  it('its node is given up, and pods without patience are evicted', async () => {
    await waitFor('condition=Ready=Unknown', 'node/near');
    await waitFor('delete', 'pod/impatient');
  });
});

it('a machine that returns is Ready with its patient pods, and ends the evicted ones', async () => {
  await router.shell('ip link set port2 master link1');
  await waitFor('condition=Ready', 'node/near', 'pod/near');
  expect(await fetchIn('near', 'web')).toBe('far');
  await near.shell(retried('[ $(ip -oneline link show master orrery0 | wc -l) = 1 ]'));
});

it('orrery down leaves each machine as it was', async () => {
  for (const machine of machines.toReversed()) succeeded(await machine.orrery('down'));
  expect(await states()).toEqual(untouched);
});
