import { afterAll, beforeAll, describe, expect, it, jest } from '@jest/globals';
import { eventually } from '../support/eventually.ts';
import { succeeded } from '../support/orrery-command.ts';
import { retried, TestMachine } from '../support/test-machine.ts';
import { webPod } from '../support/web.fixture.ts';

jest.setTimeout(180_000);

/** The router between the two hosts knows no pods. */
const [router, first, second] = [new TestMachine(), new TestMachine(), new TestMachine()];
/** Prints the bodies of requests, and exits after a pod's line. */
const receiver = `require('http').createServer(async (request, response) => {
  const body = await require('stream/consumers').text(request);
  console.log(body);
  response.writeHead(204).end(() => body.includes('"pod":"web"') && process.exit());
}).listen(3100, '127.0.0.1')`;

afterAll(() => Promise.all([router.remove(), first.remove(), second.remove()]));

beforeAll(async () => {
  await Promise.all([router.start(), first.start(), second.start()]);
  await router.shell('echo 1 > /proc/sys/net/ipv4/ip_forward; iptables -P FORWARD ACCEPT');
  for (const [at, machine] of [first, second].entries()) {
    const network = `198.18.${at + 1}`;
    await machine.plugInto(router, `port${at}`, 1500);
    await router.shell(`ip address add ${network}.254/24 dev port${at}`);
    await machine.shell(`ip address add ${network}.1/24 dev eth0; ip route add default via ${network}.254
      ${retried('ip -brief address show eth0 | grep UP')}`);
  }
  await first.up('--node-ip', '198.18.1.1', '--pod-traffic=routed');
  const invitation = succeeded(await first.orrery('token', 'create'))
    .trim()
    .split(' ')
    .slice(1);
  succeeded(await second.orrery(...invitation, '--node-name=second', '--log-loki=http://127.0.0.1:3100'));
  await first.apply(webPod('web', 'second'), webPod('client', 'node-1'));
});

describe('orrery join [ordered]', () => {
  it("ships the logs of a joined host's pods and services", async () => {
    const bodies = succeeded(await second.run([process.execPath, '-e', receiver]))
      .trim()
      .split('\n');
    const streams = bodies.flatMap((body) => JSON.parse(body).streams);
    expect(streams).toContainEqual({
      stream: { node: 'second', namespace: 'default', pod: 'web', container: 'web', stream: 'stdout' },
      values: [[expect.any(String), 'web', { label_app: 'web' }]],
    });
    expect(streams.map(({ stream }) => stream.orrery_service)).toContain('kubelet-second');
  });

  it("runs pods on a joined host, which the first host's pods and API server reach", async () => {
    await first.kubectl('wait', '--for=condition=Ready', 'pods', '--all', '--timeout=110s');
    const address = await first.kubectl('get', 'pod/web', '-o=jsonpath={.status.podIP}');
    expect(await first.inPod('client', retried(`timeout 2 wget -qO- ${address}:8080`))).toBe('web');
    expect(await first.shell(`ip route get ${address}`)).toContain('dev orrery-vxlan');
    expect(await first.kubectl('logs', 'web')).toBe('web');
  });

  it('waits for a cluster that it cannot reach yet, and with --processes restarts one killed service', async () => {
    const rule = 'FORWARD -p tcp --dport 6443 -j REJECT --reject-with tcp-reset';
    const isHealthy = async () => (await second.orrery('status', '--check')).exitCode === 0;
    const processOf = async (service: string) =>
      new RegExp(`${service}-second +running +(\\d+)`).exec((await second.orrery('status')).stdout)?.[1];
    succeeded(await second.orrery('down'));
    await router.shell(`iptables -I ${rule}`);
    await second.orrery('join', '198.18.1.1:6443', '--processes', '--log-loki=http://127.0.0.1:3100', '--timeout=1s');
    await eventually('the node says what it waits for', async () =>
      (await second.orrery('status')).stdout.includes('firewalls allow TCP port 6443'),
    );
    await router.shell(`iptables -D ${rule}`);
    await eventually('the node is healthy', isHealthy);

    const [kubelet, proxy] = [await processOf('kubelet'), await processOf('kube-proxy')];
    await eventually(
      'the kubelet is killed',
      async () => (await second.orrery('kill', 'kubelet-second')).exitCode === 0,
    );
    await eventually('it has a new process', async () => ![kubelet, undefined].includes(await processOf('kubelet')));
    await eventually('the node is healthy again', isHealthy);
    expect(await processOf('kube-proxy')).toBe(proxy);
  });
});
