/** @ordered */
import { existsSync, readFileSync } from 'node:fs';
import { join } from 'node:path';
import { afterAll, beforeAll, expect, it, jest } from '@jest/globals';
import { succeeded, withoutAddOns } from '../support/orrery-command.ts';
import { retried, TestMachine } from '../support/test-machine.ts';
import { webPod, webService } from '../support/web.fixture.ts';

jest.setTimeout(180_000);

/** Like Flannel's, it delegates with what its pod has left in /run. Like Calico's, it needs the API server to release a pod. */
const plugin = `#!/bin/sh -e
mkdir -p /var/log/example-cni; echo "$CNI_COMMAND" >> /var/log/example-cni/calls
[ "$CNI_COMMAND" = ADD ] || curl -sko /dev/null --max-time 2 https://10.96.0.1/
PATH=$CNI_PATH:$PATH
ptp <<END
{"cniVersion": "0.3.1", "name": "example", "type": "ptp",
 "ipam": {"type": "host-local", "subnet": "$(cat /run/example-cni/subnet)", "routes": [{"dst": "0.0.0.0/0"}]}}
END`;

/** Its subnets are not the nodes' pod CIDRs. */
const agent = `own=$(hostname | tr -d a-z-); other=$((3 - own))
echo 10.244.20$own.0/24 > /host/var/run/example-cni/subnet
ip route add 10.244.20$other.0/24 via 10.243.0.$other
mkdir -p /host/var/run/example-cni/mounted; mount -t tmpfs tmpfs /host/var/run/example-cni/mounted
echo "$PLUGIN" > /host/opt/cni/bin/example; chmod +x /host/opt/cni/bin/example
echo '{"cniVersion": "0.3.1", "name": "example", "type": "example"}' > /host/etc/cni/net.d/10-example.conf
exec sleep 3600`;

const hostPaths = [
  { path: '/var/run/example-cni', type: 'DirectoryOrCreate' },
  { path: '/run/example-cni.lock', type: 'FileOrCreate' },
  { path: '/opt/cni/bin', type: 'Directory' },
  { path: '/etc/cni/net.d' },
  { path: '/run/of-the-host', type: 'File' },
];

const daemonSet = {
  apiVersion: 'apps/v1',
  kind: 'DaemonSet',
  metadata: { name: 'agent' },
  spec: {
    selector: { matchLabels: { app: 'agent' } },
    template: {
      metadata: { labels: { app: 'agent' } },
      spec: {
        hostNetwork: true,
        tolerations: [{ operator: 'Exists' }],
        volumes: hostPaths.map((hostPath, index) => ({ name: `v${index}`, hostPath })),
        containers: [
          {
            name: 'agent',
            image: 'orrery.local/hello:1',
            command: ['sh', '-ec', agent],
            env: [{ name: 'PLUGIN', value: plugin }],
            securityContext: { privileged: true },
            volumeMounts: hostPaths.map(({ path }, index) => ({
              name: `v${index}`,
              mountPath: `/host${path}`,
              ...(index === 0 && { mountPropagation: 'Bidirectional' }),
            })),
          },
        ],
      },
    },
  },
};

const machine = new TestMachine();
const onNode = (node: string, path: string) => join(machine.data, 'nodes', node, 'root', path);
let untouched: string;

beforeAll(async () => {
  await machine.start();
  await machine.shell('mount -t tmpfs tmpfs /run; echo shared > /run/of-the-host; mount --make-rshared /');
  untouched = await machine.state();
  await machine.up('--nodes', '2', '--cni', 'none', '--host-paths=host', ...withoutAddOns());
  await machine.apply(daemonSet);
  await machine.kubectl('wait', '--for=condition=Ready', 'nodes', '--all', '--timeout=60s');
  await machine.apply(webPod('one', 'node-1'), webPod('two', 'node-2'), webService('web', 'two', 80));
  await machine.kubectl('wait', '--for=condition=Ready', 'pods', '--all', '--timeout=60s');
});
afterAll(() => machine.remove());

it("a DaemonSet installs a plugin that connects each node's pods from that node's files", async () => {
  const ips = await machine.kubectl('get', 'pods', 'one', 'two', '-o', 'jsonpath={.items[*].status.podIP}');
  expect(ips).toBe('10.244.201.2 10.244.202.2');
  expect(await machine.inPod('one', 'wget -qO- 10.244.202.2:8080/cgi-bin/client')).toBe('10.244.201.2');
  expect(await machine.inPod('one', retried('wget -qO- web'))).toBe('two');
  expect(readFileSync(join(machine.data, 'nodes/node-1/pods/var-log/example-cni/calls'), 'utf8')).toBe('ADD\n');
  expect(readFileSync(onNode('node-2', 'run/example-cni/subnet'), 'utf8')).toBe('10.244.202.0/24\n');
});

it('a hostPath in /run that the host has is shared', async () => {
  expect(await machine.inPod('daemonset/agent', 'cat /host/run/of-the-host')).toBe('shared');
});

it("the host has a route to a pod outside its node's CIDR for as long as the pod exists", async () => {
  expect(await machine.fetch('http://10.244.201.2:8080/')).toBe('one');
  await machine.kubectl('delete', 'pod', 'one');
  await machine.shell(retried('[ -z "$(ip route show 10.244.201.2)" ]'));
  expect(await machine.fetch('http://10.244.202.2:8080/')).toBe('two');
});

it("probes come from the node, which a plugin's NetworkPolicies exempt", async () => {
  const dropForwarded = 'nsenter --net="$1" iptables --insert FORWARD --source 10.243.0.254 --jump DROP';
  await machine.shell(dropForwarded, join(machine.data, 'nodes/node-1/net'));
  const probes = {
    startupProbe: { tcpSocket: { port: 8080 }, periodSeconds: 1, failureThreshold: 60 },
    readinessProbe: { httpGet: { port: 8080 }, periodSeconds: 1 },
  };
  await machine.apply(webPod('probed', 'node-1', {}, probes));
  expect(await machine.kubectl('wait', '--for=condition=Ready', 'pod/probed', '--timeout=60s')).toContain(
    'condition met',
  );
});

it('down leaves nothing on the host, although the plugin fails without the API server', async () => {
  expect(await machine.state()).toContain('example-cni/mounted');
  succeeded(await machine.orrery('down'));
  expect(await machine.state()).toBe(untouched);
  const litter = 'find /run /etc/cni /opt/cni /var/lib/cni /var/log -name "*example*" 2>/dev/null || true';
  expect(await machine.shell(litter)).toBe('');
  expect(existsSync(onNode('node-2', 'run'))).toBe(false);
});
