/** @ordered */
import { join } from 'node:path';
import { afterAll, beforeAll, describe, expect, it } from '@jest/globals';
import { checkBuiltInPolicies } from '../support/built-in-policies.fixture.ts';
import { checkHostPortIsClosed } from '../support/closed-host-port.ts';
import { doctorCluster, doctorNamespaces, failuresOf } from '../support/doctor-cluster.ts';
import { kubectlPath } from '../support/kubectl-versions.ts';
import { succeeded } from '../support/orrery-command.ts';
import { closeInput, retried, TestMachine, unanswered } from '../support/test-machine.ts';
import { webPod, webService } from '../support/web.fixture.ts';

const machine = new TestMachine();
let untouched: string;
/** Addresses of the pods `one` and `two`. */
let [one, two] = ['', ''];

beforeAll(async () => {
  await machine.start();
  await machine.shell(closeInput);
  untouched = await machine.state();
  await machine.up('--nodes', '2');
  await machine.apply(
    webPod('one', 'node-1'),
    webPod('two', 'node-2', {}, { ports: [{ name: 'http', containerPort: 8080, hostPort: 9090 }] }),
    webPod(
      'host',
      'node-2',
      { hostNetwork: true },
      { startupProbe: { httpGet: { host: '127.0.0.1', port: 8080 }, periodSeconds: 1, failureThreshold: 60 } },
    ),
    webService('web', 'two', 80),
    webService('empty', 'none', 79),
  );
  await machine.kubectl('wait', '--for=condition=Ready', 'pods', '--all', '--timeout=90s');
  [one = '', two = ''] = (await machine.kubectl('get', 'pods', 'one', 'two', '-o', 'jsonpath={..podIP}')).split(' ');
});
afterAll(() => machine.remove());

describe('two nodes with real containers', () => {
  it('let pods reach each other with their own addresses', async () => {
    expect(await machine.inPod('one', `wget -qO- ${two}:8080/cgi-bin/client`)).toBe(one);
  });

  it('carry a cluster IP from a pod, from the endpoint itself and from a node', async () => {
    for (const pod of ['one', 'two', 'host'])
      expect(await machine.inPod(pod, retried('wget -qO- 10.96.0.80'))).toBe('two');
  });

  it.each([
    ['a cluster IP', '10.96.0.80', 'two'],
    ['a node port on the node of the endpoint', '10.243.0.2:30080', 'two'],
    ['a node port on another node', '10.243.0.1:30080', 'two'],
    ['a host port', '10.243.0.2:9090', 'two'],
    ["a pod with its node's network and name", '10.243.0.2:8080', 'node-2'],
  ])('answer the machine at %s', async (_, address, name) => {
    expect(await machine.fetch(`http://${address}/`)).toBe(name);
  });

  it('let pods find a service by its name', async () => {
    for (const pod of ['one', 'two']) expect(await machine.inPod(pod, 'wget -qO- http://web')).toBe('two');
  });

  it("leave the host's other ports to its firewall, and open none on an outside address", async () => {
    await checkHostPortIsClosed(machine, 'one', '10.243.0.254');
    expect(await machine.shell('ss -Hlntu')).not.toMatch(/(0\.0\.0\.0|\*|\[::\]):\d/);
  });

  it('keep their pods in cgroups of their own', async () => {
    expect(await machine.inPod('two', 'cat /proc/1/cgroup')).toContain('/orrery/node-2/kubepods/');
  });

  it('serve logs, proxies and forwarded ports through the API server', async () => {
    expect(await machine.kubectl('logs', 'two')).toBe('two');
    expect(await machine.kubectl('get', '--raw', '/api/v1/namespaces/default/services/web:http/proxy/')).toBe('two');
    expect(await machine.kubectl('get', '--raw', '/api/v1/nodes/node-1/proxy/pods')).toContain('"name":"one"');
    const forward = `"$1" port-forward host 7000:8080 >&2 & trap "kill $!" EXIT; ${retried('curl -fs 127.0.0.1:7000')}`;
    expect(await machine.shell(forward, kubectlPath())).toBe('node-2');
  });

  it('deliver all output of exec and attach to a reader that pauses for longer than kubectl waits between pings [long]', async () => {
    const output = 'seq 300000';
    const image = await machine.kubectl('get', 'pod', 'one', '-o', 'jsonpath={.spec.containers[0].image}');
    const script = `set -o pipefail; slowly() { dd bs=1 count=1 status=none; sleep 6; cat; }
      for webSocket in true false; do export KUBECTL_REMOTE_COMMAND_WEBSOCKETS=$webSocket
        "$1" exec one -- ${output} | slowly | md5sum &
        echo | "$1" run dump-$webSocket -qi --rm --restart=Never --image="$2" --command -- sh -c 'read x; ${output}' | slowly | md5sum &
      done; wait`;
    const sum = await machine.shell(`${output} | md5sum`);
    expect((await machine.shell(script, kubectlPath(), image)).split('\n')).toEqual([sum, sum, sum, sum]);
  });
});

describe('orrery doctor --cluster', () => {
  it('names the one broken path, passes the others, and leaves nothing', async () => {
    const [node, podCidr] = [join(machine.data, 'nodes/node-2/net'), '{.spec.podCIDR}'];
    const source = await machine.kubectl('get', 'node', 'node-1', '-o', `jsonpath=${podCidr}`);
    const rule = `PREROUTING -t mangle -s ${source} -p tcp --dport 8080 -j DROP`;
    const onNode = (verb: string) => machine.shell(`nsenter --net="$1" iptables -w ${verb} ${rule}`, node);
    await onNode('-I');
    const report = await doctorCluster(machine).finally(() => onNode('-D'));

    expect([report.exitCode, failuresOf(report)]).toEqual([1, ['pods node-1>node-2 node-forwarding']]);
    const passed = report.checks.filter(({ state, from }) => state === 'passed' && from === 'node-2');
    expect([...new Set(passed.map(({ step }) => step))].join(' ')).toBe('nodes pods packets services dns api ingress');
    expect(await doctorNamespaces(machine)).toBe('');
  });
});

describe('services', () => {
  it('without endpoints refuse a pod at once', async () => {
    await expect(machine.inPod('one', 'wget -qO- 10.96.0.79')).rejects.toThrow('Connection refused');
  });

  it('with local traffic keep the address of a client, and tell load balancers where they have endpoints', async () => {
    await machine.apply(
      webService('local', 'two', 81, {
        type: 'LoadBalancer',
        externalTrafficPolicy: 'Local',
        healthCheckNodePort: 30_082,
      }),
    );
    expect(await machine.fetch('http://10.243.0.2:30082/healthz')).toContain('"localEndpoints":1');
    expect(await machine.shell(retried('curl -si 10.243.0.1:30082/healthz'))).toMatch(/^HTTP\/1.1 503/);
    expect(await machine.fetch('http://10.243.0.2:30081/cgi-bin/client')).toBe('10.243.0.254');
    expect(await machine.inPod('one', retried('timeout 1 wget -qO- 10.243.0.1:30081'))).toBe('two');
  });

  it('of the type LoadBalancer get an address, which follows their endpoint to another node', async () => {
    const address = await machine.kubectl('get', 'service', 'local', '-o', 'jsonpath={..ingress[0].ip}');
    expect(await machine.fetch(`http://${address}/`)).toBe('two');
    await machine.kubectl('set', 'selector', 'service', 'local', 'app=one');
    expect(await machine.shell(retried('curl -s --max-time 1 "$1" | grep -v two'), address)).toBe('one');
  });

  it('lead a UDP client that keeps its port to a new endpoint [long]', async () => {
    // One socket asks until it is answered, before and after the name server has moved to other ports.
    const question = String.raw`\0\1\0\0\0\1\0\0\0\0\0\0\7cluster\5local\0\0\6\0\1`;
    const ask = retried(`printf '${question}' >&3; timeout 0.3 cat <&3 | grep -ac hostmaster >&2`);
    const takePort = `"$1" -e "dgram.createSocket('udp4').bind(62000, '10.243.0.254')" & trap "kill $!" EXIT; ${retried('ss -Hlnu | grep -q :62000')}`;
    const script = `exec 3<>/dev/udp/10.96.0.10/53; ${ask}; "$@" stop dns-1; ${takePort}; timeout 0.1 cat <&3 >&2 || true; "$@" start dns-1; ${ask}; echo answered`;
    expect(await machine.shell(script, ...machine.orreryCommand)).toBe('answered');
  });
});

describe('a network policy', () => {
  const policy = (spec: object) => ({
    apiVersion: 'networking.k8s.io/v1',
    kind: 'NetworkPolicy',
    metadata: { name: 'only' },
    spec,
  });
  const app = (name: string) => ({ podSelector: { matchLabels: { app: name } } });

  it('lets in the pods and ports that it names, and the pod itself', async () => {
    await machine.apply(policy({ ...app('two'), ingress: [{ from: [app('one')], ports: [{ port: 'http' }] }] }));
    await machine.inPod('one', retried(unanswered(`${two}:8081`)));
    for (const pod of ['one', 'two']) expect(await machine.inPod(pod, 'wget -qO- 10.96.0.80')).toBe('two');
  });

  it('lets out to the addresses that it names', async () => {
    const to = [{ ipBlock: { cidr: '10.0.0.0/8', except: [`${two}/32`] } }];
    await machine.apply(policy({ ...app('one'), policyTypes: ['Egress'], egress: [{ to, ports: [{ port: 8080 }] }] }));
    await machine.inPod('one', retried(unanswered('10.96.0.80')));
    expect(await machine.inPod('one', 'wget -qO- 10.243.0.2:8080')).toBe('node-2');
  });

  it('holds no longer when it is deleted', async () => {
    await machine.kubectl('delete', 'networkpolicy', 'only');
    expect(await machine.inPod('one', retried(`timeout 1 wget -qO- ${two}:8081`))).toBe('two');
  });

  it('applies to cluster DNS and the ingress controller', async () => {
    await machine.kubectl('create', 'ingress', 'web', '--default-backend=web:80');
    await checkBuiltInPolicies(machine, { namespace: 'default', pod: 'one', ingress: 'web' });
  });
});

describe('a firewall reload [long]', () => {
  /** Signals the monitors in the network namespace `$1`. */
  const signalMonitors = (signal: string) =>
    `for pid in $(pgrep -x xtables-monitor); do if [ /proc/$pid/ns/net -ef "$1" ]; then kill -${signal} $pid; fi; done`;

  beforeAll(async () => {
    const spec = { podSelector: { matchLabels: { app: 'two' } }, ingress: [{ ports: [{ port: 'http' }] }] };
    await machine.apply({
      apiVersion: 'networking.k8s.io/v1',
      kind: 'NetworkPolicy',
      metadata: { name: 'http' },
      spec,
    });
    await machine.inPod('one', retried(unanswered(`${two}:8081`)));
    // The hostPort was then mapped by an earlier process of the runtime.
    for (const verb of ['stop', 'start']) succeeded(await machine.orrery(verb, 'container-runtime-node-2'));
  });

  // The periodic check can come in time for only one of them.
  it.each([
    'for table in filter nat mangle; do iptables -t $table -F; iptables -t $table -X; done',
    'nft flush ruleset',
  ])('is followed at once by the rules of policies, Services and hostPorts: %s', async (flush) => {
    const network = join(machine.data, 'nodes/node-2/net');
    const flushUnnoticed = `${signalMonitors('STOP')}
      nsenter --net="$1" sh -ec "$2"
      curl -fs --max-time 1 10.243.0.2:9090 || echo closed
      ${signalMonitors('CONT')}`;
    expect(await machine.shell(flushUnnoticed, network, flush)).toBe('closed');
    const flushedAt = performance.now();
    await machine.inPod('one', retried(unanswered(`${two}:8081`)));
    for (const port of [9090, 30_080]) expect(await machine.fetch(`http://10.243.0.2:${port}/`)).toBe('two');
    expect(performance.now() - flushedAt).toBeLessThan(10_000);
  });
});

describe('orrery down', () => {
  it('leaves the machine as it was', async () => {
    expect(await machine.state()).not.toBe(untouched);
    succeeded(await machine.orrery('down'));
    expect(await machine.state()).toBe(untouched);
  });
});
