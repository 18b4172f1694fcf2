import { afterAll, beforeAll, describe, expect, it } from '@jest/globals';
import { Pod } from '@orrery/api/objects';
import { clusterLayout, InProcessLinks, launchInProcess, planCluster, type ServicePlan } from '@orrery/cluster';
import type { RunningService } from '@orrery/service';
import type { TestCluster } from '@orrery/testing';
import { startQuietCluster } from '../support/quiet-cluster.ts';

/** As if `near` and `twin` shared a process, and `far` had its own. */
const shared = new InProcessLinks();
const links: Record<string, InProcessLinks> = { near: shared, twin: shared, far: new InProcessLinks() };
const running = new Map<string, RunningService>();
let cluster: TestCluster;
let clients = 0;

async function start(service: string, node: string, driver: object = {}): Promise<void> {
  const shape = { containers: 'simulated' as const, nodes: [node], storageReplicas: 1, apiPort: 0 };
  const planned = planCluster(shape, clusterLayout('/orrery'), cluster.certificates).find(
    (one) => one.service === service,
  );
  const settings =
    planned?.service === 'container-runtime'
      ? { ...planned.settings, streaming: undefined, driver: { ...planned.settings.driver, ...driver } }
      : planned?.settings;
  const context = { ...(await cluster.connect(`${service}-${node}`)), instance: node };
  const plan = { ...planned, settings } as ServicePlan;
  const launched = launchInProcess(plan, context, links[node] as InProcessLinks, { processId: 0, version: 'test' });
  running.set(`${service}-${node}`, await cluster.settle(launched));
}

async function stop(...units: string[]): Promise<void> {
  for (const unit of units) await cluster.settle(running.get(unit)?.stop() ?? Promise.resolve());
}

function create(kind: string, name: string, spec: object, annotations = {}) {
  const apiVersion = kind === 'NetworkPolicy' ? 'networking.k8s.io/v1' : 'v1';
  return cluster.apply({ apiVersion, kind, metadata: { name, labels: { app: name }, annotations }, spec });
}

async function serve(name: string, spec: object = {}, annotations = {}): Promise<void> {
  await create('Pod', name, { nodeName: 'far', containers: [{ name: 'c', image: 'web' }], ...spec }, annotations);
  await create('Service', name, { selector: { app: name }, ports: [{ port: 80 }] });
}

async function ipOf(name: string): Promise<string> {
  return (await cluster.waitFor(Pod, { namespace: 'default', name }, (pod) => !!pod?.status.podIP))?.status.podIP ?? '';
}

/** What the script prints, without IPs. One that needs a host outside the simulation stops there, and gives `not run`. */
async function outputOf(script: string, nodeName = 'near'): Promise<string> {
  const name = `client-${++clients}`;
  const container = { name: 'c', image: 'curl', terminationMessagePolicy: 'FallbackToLogsOnError' };
  const command = ['sh', '-c', `${script}; exit 1`];
  await create('Pod', name, {
    nodeName,
    restartPolicy: 'Never',
    initContainers: [{ ...container, command }],
    containers: [{ name: 'd', image: 'web' }],
  });
  const exitOf = (pod: Pod | undefined) => pod?.status.initContainerStatuses?.[0]?.state?.terminated;
  const exit = exitOf(await cluster.waitFor(Pod, { namespace: 'default', name }, (pod) => !!exitOf(pod)));
  return exit?.exitCode === 0 ? 'not run' : (exit?.message ?? '').replace(/\d+(\.\d+){3}/g, 'IP').trim();
}

describe('simulated pods whose runtimes share only the bus [ordered]', () => {
  const refused = "nc: can't connect to remote host (IP): Connection refused";
  let web: string;

  beforeAll(async () => {
    cluster = await startQuietCluster({ services: ['storage', 'apiserver', 'controller-manager'] });
    for (const node of Object.keys(links)) {
      for (const service of ['container-runtime', 'kubelet']) await start(service, node);
    }
    await cluster.time.advance('3s');
    await serve('web', {}, { 'simulation.orrery.dev/c.http': '[{"method": "POST", "status": 201, "body": "stored"}]' });
    await serve('agent', { hostNetwork: true, hostname: 'agent' });
    await serve('vault');
    await serve('starting', {}, { 'simulation.orrery.dev/c.ready': 'false' });
    await create('NetworkPolicy', 'vault', { podSelector: { matchLabels: { app: 'vault' } } });
    web = await ipOf('web');
    await cluster.time.advance('3s');
  });
  afterAll(async () => {
    await stop(...[...running.keys()].reverse());
    await cluster.close();
  });

  it('reach pods of other nodes by Service and IP, and get the responses of their rules', async () => {
    const script = `curl -s web; curl -s ${web}; curl -s -o /dev/null -w '%{http_code} ' agent; curl -s -d x web`;
    expect(await outputOf(script)).toBe('web\nweb\n200 stored');
  });

  it('fail where a policy, a missing Service or the pod itself is in the way', async () => {
    const hosts = ['vault', await ipOf('vault'), 'starting', await ipOf('starting'), 'absent'];
    const dropped = "nc: can't connect to remote host (IP): Connection timed out (a NetworkPolicy drops it)";
    const output = await outputOf(hosts.map((host) => `nc -z ${host} 80`).join('; '));
    expect(output.split('\n')).toEqual([dropped, dropped, refused, refused, "nc: bad address 'absent'"]);
  });

  it('see changes after another runtime of their process has stopped', async () => {
    await stop('kubelet-near', 'container-runtime-near');
    await serve('later');
    await cluster.time.advance('3s');
    expect(await outputOf('curl -s later', 'twin')).toBe('later');
  });

  it('count the pod of a node without a simulated runtime as an external host', async () => {
    await create('Pod', 'fake', { nodeName: 'kwok', containers: [{ name: 'c', image: 'web' }] });
    const fake = await cluster.waitFor(Pod, { namespace: 'default', name: 'fake' }, (pod) => pod !== undefined);
    await cluster.settle(cluster.api.updateStatus(Pod, { ...(fake as Pod), status: { podIP: '10.9.0.1' } }));
    expect(await outputOf('nc -z 10.9.0.1 80', 'twin')).toBe('not run');
  });

  it('are refused when the other runtime has exited, and time out while it is frozen', async () => {
    await stop('kubelet-far', 'container-runtime-far');
    expect(await outputOf(`nc -z web 80; nc -z ${web} 80`, 'twin')).toBe(`${refused}\n${refused}`);
    const { bus, subjects } = await cluster.connect('frozen');
    const frozen = await cluster.settle(bus.subscribe(subjects.simulatedPods('far'), () => undefined));
    expect(await outputOf(`nc -z ${web} 80`, 'twin')).toContain('the container runtime of far does not respond');
    await frozen.stop();
  });
});
