/**
 * @needs kubectl, slirp4netns, newuidmap, setpriv, curl
 * @ordered
 */
import { existsSync, readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { afterAll, beforeAll, expect, it, jest } from '@jest/globals';
import { processFacts } from '@orrery/cluster/basics';
import { eventually } from '../../support/eventually.ts';
import { repository } from '../../support/orrery-command.ts';
import { retried, unanswered } from '../../support/test-machine.ts';
import { askControlPlane } from './control-plane-port.ts';
import { claim, outerAddress, RootlessMachine } from './rootless-machine.ts';

jest.setTimeout(300_000);

const machine = new RootlessMachine();
const serve = 'echo hello > /tmp/index.html; exec httpd -f -p 8080 -h /tmp';
const config = {
  kind: 'Cluster',
  apiVersion: 'kind.x-k8s.io/v1alpha4',
  nodes: [
    {
      role: 'control-plane',
      extraPortMappings: [
        { containerPort: 80, hostPort: 8000 },
        { containerPort: 30_080, hostPort: 8001 },
        { containerPort: 30_081, hostPort: 8003 },
      ],
    },
    {
      role: 'worker',
      extraPortMappings: [
        { containerPort: 9000, hostPort: 8002, listenAddress: '0.0.0.0' },
        { containerPort: 30_053, hostPort: 8053, protocol: 'UDP' },
      ],
      extraMounts: [{ hostPath: 'files', containerPath: '/mnt/files', readOnly: true }],
    },
  ],
};
const service = (name: string, targetPort: number, nodePort: number) => ({
  apiVersion: 'v1',
  kind: 'Service',
  metadata: { name },
  spec: { type: 'NodePort', selector: { app: 'web' }, ports: [{ port: 80, targetPort, nodePort }] },
});
const action = (step: string) =>
  machine.shell(
    `export RUNNER_TEMP=~ GITHUB_PATH=~/path GITHUB_ENV=~/env INPUT_CLUSTER_NAME=e2e INPUT_CONFIG=kind.json INPUT_ORRERY="$3" INPUT_SETUP=false
    env INPUT_HOST-PATHS=host "$1" "$2" 2>&1`,
    process.execPath,
    join(repository, 'tools/kind-action', step),
    machine.orreryCommand[1] ?? '',
  );
const warnings = () =>
  machine.kubectl(
    'get',
    'events',
    '--field-selector=type=Warning',
    '-o',
    'custom-columns=:involvedObject.name,:message',
  );
const warned = (...patterns: RegExp[]) =>
  eventually(patterns.join(), async () => {
    const text = await warnings();
    for (const pattern of patterns) expect(text).toMatch(pattern);
    return true;
  });

beforeAll(() => machine.start());
afterAll(() => machine.remove());

it("the action creates a cluster with kind's provider IDs and storage class, and says that limits are off", async () => {
  writeFileSync(join(machine.folder, 'kind.json'), JSON.stringify(config));
  await machine.shell('mkdir files; echo mounted > files/note');
  const output = await action('main.ts');
  expect(output).toContain('limits are not enforced');
  expect(output).not.toContain('is ignored');
  expect(await machine.shell('"$(cat path)/kind" get clusters')).toBe('e2e');
  expect(
    await machine.kubectl('get', 'node/e2e-worker', 'sc/standard', '-o', 'jsonpath={..providerID} {..provisioner}'),
  ).toBe('kind://docker/e2e/e2e-worker rancher.io/local-path');
});

it("runs an image from the host's localhost as another user, with a claim and a mount of the node", async () => {
  const volumes = [
    { name: 'data', persistentVolumeClaim: { claimName: 'data' } },
    { name: 'files', hostPath: { path: '/mnt/files' } },
  ];
  const container = {
    ports: [{ containerPort: 8080, hostPort: 9000 }],
    resources: { limits: { memory: '64Mi' } },
    volumeMounts: volumes.map(({ name }) => ({ name, mountPath: `/${name}` })),
  };
  await machine.apply(
    claim('data'),
    machine.pod('web', serve, { volumes, securityContext: { runAsUser: 999, fsGroup: 999 } }, container),
    machine.pod('client', 'exec sleep 600', { nodeName: 'e2e-control-plane', shareProcessNamespace: true }),
    service('web', 8080, 30_080),
    service('wrong-port', 8081, 30_081),
    {
      apiVersion: 'networking.k8s.io/v1',
      kind: 'Ingress',
      metadata: { name: 'web' },
      spec: { defaultBackend: { service: { name: 'web', port: { number: 80 } } } },
    },
  );
  await machine.ready('web', 'client');
  expect(
    await machine.inPod(
      'web',
      '[ ! -e /old ]; mkdir -pm 700 /data/private; : > /data/private/file; id -u; cat /files/note; touch /files/new 2>&1 || :',
    ),
  ).toMatch(/^999\nmounted\n.*Read-only/);
  await warned(/^web .*limits are not enforced/m);
});

it('pulls each layer once for all nodes and clusters of the user, one of which has hostPaths of its own [long]', async () => {
  machine.registry.requests.length = 0;
  await machine.shell('orrery up second --containers runc --bus memory --json > second.json');
  const { kubeconfig, dashboard } = JSON.parse(readFileSync(join(machine.folder, 'second.json'), 'utf8'));
  const volumes = [{ name: 'home', hostPath: { path: machine.folder } }];
  const mounts = { volumeMounts: [{ name: 'home', mountPath: '/home' }] };
  writeFileSync(
    join(machine.folder, 'again.json'),
    JSON.stringify(machine.pod('again', 'exec sleep 600', { volumes }, mounts)),
  );
  await machine.kubectl('--kubeconfig', kubeconfig, 'create', '--validate=false', '-f', 'again.json');
  await machine.kubectl('--kubeconfig', kubeconfig, 'wait', '--for=condition=Ready', '--timeout=90s', 'pod/again');
  expect(machine.registry.requests).toEqual(['HEAD manifests/busybox']);
  expect(await machine.kubectl('--kubeconfig', kubeconfig, 'exec', 'again', '--', 'ls', '/home')).toBe('');
  expect(await machine.fetch(dashboard)).toContain('<html');
  await machine.shell('orrery down second --remove');
});

it('publishes the Ingress, a NodePort and a hostPort, on loopback unless asked', async () => {
  for (const address of ['127.0.0.1:8000', '127.0.0.1:8001', `${outerAddress}:8002`])
    expect(await machine.fetch(address)).toBe('hello');
  expect(await machine.run(['curl', '-s', `${outerAddress}:8001`])).toMatchObject({ exitCode: 7 });
});

it('publishes a UDP port [long]', async () => {
  const slice = JSON.parse(
    await machine.kubectl(
      'get',
      '-n=kube-system',
      'endpointslices',
      '-l=kubernetes.io/service-name=kube-dns',
      '-o=json',
    ),
  ).items[0];
  const port = slice.ports.find(({ protocol }: { protocol: string }) => protocol === 'UDP');
  await machine.apply(
    { ...service('dns', 0, 0), spec: { type: 'NodePort', ports: [{ ...port, nodePort: 30_053 }] } },
    { ...slice, metadata: { name: 'dns', labels: { 'kubernetes.io/service-name': 'dns' } } },
  );
  expect(
    await machine.shell(
      retried('busybox nslookup -type=a -timeout=1 kubernetes.default.svc.cluster.local 127.0.0.1:8053'),
    ),
  ).toContain('10.96.0.1');
});

it("gives pods Services and egress, but nothing on the host's loopback", async () => {
  expect(await machine.inPod('client', `wget -qO- web; wget -qO- ${outerAddress}:8002`)).toBe('hello\nhello');
  const attempts =
    'for host in 10.243.2.2 10.243.2.3 10.243.0.254; do timeout 1 wget -qO- $host:8001 || echo refused; done';
  expect(await machine.inPod('client', attempts)).toBe('refused\nrefused\nrefused');
});

it('resolves the names of nodes, and lets a pod whose egress is limited to port 6443 reach the API [long]', async () => {
  expect(await machine.inPod('client', 'nslookup -type=a e2e-worker.')).toContain('Address: 10.243.0.2');
  const webIp = await machine.kubectl('get', 'service/web', '-o=jsonpath={.spec.clusterIP}');
  await machine.apply({
    apiVersion: 'networking.k8s.io/v1',
    kind: 'NetworkPolicy',
    metadata: { name: 'api-only' },
    spec: {
      podSelector: { matchLabels: { app: 'client' } },
      policyTypes: ['Egress'],
      egress: [{ ports: [{ port: 6443 }] }],
    },
  });
  await machine.inPod(
    'client',
    `${retried(unanswered(webIp))}; nc -w 5 10.96.0.1 443 -e true; nc -w 5 10.243.0.1 6443 -e true`,
  );
  await machine.kubectl('delete', 'networkpolicy/api-only');
  await machine.inPod('client', retried(`timeout 1 wget -qO- ${webIp}`));
});

it("serves the API on port 6443 of the control-plane node's name and address", async () => {
  expect(await machine.shell(askControlPlane)).toBe('okok'.repeat(2));
});

it('enforces a NetworkPolicy', async () => {
  await machine.apply({
    apiVersion: 'networking.k8s.io/v1',
    kind: 'NetworkPolicy',
    metadata: { name: 'closed' },
    spec: { podSelector: {} },
  });
  await machine.inPod('client', retried(unanswered('web')));
  await machine.kubectl('delete', 'networkpolicy/closed', 'pod/client');
});

it('shows the mistakes of a chart that simulated pods hide', async () => {
  const once = { restartPolicy: 'Never' };
  await machine.asRoot('mkdir -m 700 ~/private');
  await machine.apply(
    machine.pod('tag', serve, once, { image: machine.image('typo') }),
    machine.pod('flag', serve.replace('-f', '--foreground'), once),
    machine.pod('probe', serve, once, { readinessProbe: { httpGet: { port: 8081 } } }),
    machine.pod('root', serve, once, { securityContext: { runAsNonRoot: true } }),
    machine.pod(
      'denied',
      serve,
      { volumes: [{ name: 'v', hostPath: { path: join(machine.folder, 'private/files') } }] },
      { volumeMounts: [{ name: 'v', mountPath: '/v' }] },
    ),
    machine.pod('read-only', serve, once, { securityContext: { readOnlyRootFilesystem: true } }),
  );
  await warned(
    /^tag .*not found/m,
    /^probe .*Readiness probe failed/m,
    /^root .*runAsNonRoot/m,
    /^denied .*rpc error: code = Unknown desc = EACCES/m,
  );
  await eventually(
    'two pods fail',
    async () => (await machine.kubectl('get', 'pod', 'flag', 'read-only', '-o=jsonpath={..phase}')) === 'Failed Failed',
  );
  await machine.fetch('127.0.0.1:8001');
  expect((await machine.run(['curl', '-s', '127.0.0.1:8003'])).exitCode).not.toBe(0);
});

it("names IDs outside the subordinate range, and a claim that kind's provisioner refuses [long]", async () => {
  await machine.apply(
    machine.pod('user', serve, { automountServiceAccountToken: false, securityContext: { runAsUser: 1_000_650_000 } }),
    machine.pod('group', serve, { securityContext: { fsGroup: 70_000 } }),
    claim('shared', 'ReadWriteMany'),
    machine.pod('sharer', serve, { volumes: [{ name: 'shared', persistentVolumeClaim: { claimName: 'shared' } }] }),
  );
  await warned(
    /^user .*uid 1000650000 is outside the subordinate range/m,
    /^group .*gid 70000 is outside/m,
    /^shared .*only the access modes/m,
  );
});

it("leaves no process or mount after kill -9, and the action's post step deletes the data", async () => {
  const [{ data }] = JSON.parse(await machine.shell('orrery list --json'));
  const { launcher } = JSON.parse(readFileSync(join(data, 'run/processes.json'), 'utf8'));
  const family: number[] = [launcher.processId];
  const pairs = (await machine.shell('ps -eo ppid=,pid='))
    .split('\n')
    .map((line) => line.trim().split(/ +/).map(Number));
  for (const pid of family) family.push(...pairs.flatMap(([parent, child = 0]) => (parent === pid ? child : [])));
  expect(family.map((pid) => processFacts(pid)?.command).join('\n')).toMatch(/slirp4netns.*httpd/s);
  for (const { processId } of JSON.parse(await machine.shell('orrery status kind-e2e --json')))
    expect(family).toContain(processId);

  process.kill(launcher.processId, 'SIGKILL');

  await eventually('all processes exit', async () => family.every((pid) => !processFacts(pid)));
  expect(await machine.shell('cat /proc/mounts')).not.toContain(data);
  await action('post.ts');
  expect(existsSync(data)).toBe(false);
});
