import { mkdirSync, readFileSync, writeFileSync } from 'node:fs';
import { basename, delimiter } from 'node:path';
import { afterAll, beforeAll, describe, expect, it, jest } from '@jest/globals';
import { isLong } from '../../tools/test/variations.ts';
import { recentNatsServer } from '../hosts/harness/nats-server.ts';
import { eventually } from '../support/eventually.ts';
import { repository, succeeded } from '../support/orrery-command.ts';
import { retried, TestMachine } from '../support/test-machine.ts';
import { Campaign } from './campaign/campaign.ts';
import { DeploymentLoad, loadServices } from './campaign/deployment-load.ts';
import { DeployedCluster, ownServices } from './deployed-cluster.ts';

jest.setTimeout(600_000);

/** No test here uses them, so only the long tier starts them. */
const unusedAddOns =
  'cloud-controller-manager,dashboard,ingress-controller,log-collector,metrics-server,recorder,volume-provisioner';

const machine = new TestMachine();
const inner = new DeployedCluster(machine);
const load = new DeploymentLoad(machine, inner);

/** Writes the deployment. In the long tier, it has a service that logs each object of this kind. */
function prepare(kind: string): Promise<void> {
  const file = `${machine.folder}/watcher.mjs`;
  writeFileSync(
    file,
    `import { ${kind} } from 'orrery/api';
    import { defineOperator, Reconciler } from 'orrery/controller';
    import { operatorService } from 'orrery/nest';
    class Watcher { async sync({ metadata }) { console.log('found ${kind}', metadata.name); } }
    Reconciler({ for: ${kind} })(Watcher);
    export default operatorService(defineOperator({ name: 'watcher', reconcilers: [Watcher] }));`,
  );
  const more = isLong() ? [...ownServices, `--service=${file}`] : [];
  return inner.prepare('--namespace=restricted', ...loadServices, ...more);
}

beforeAll(async () => {
  process.env.PATH = [await recentNatsServer(), process.env.PATH].join(delimiter);
  await machine.start();
  await prepare('ConfigMap');
  const images = await inner.buildOwnImages();
  await machine.up('--without=dashboard,recorder,log-collector,ingress-controller,metrics-server');
  succeeded(await machine.orrery('image', 'load', images));
});
afterAll(() => {
  load.stop();
  return machine.remove();
});

describe('in a namespace that allows only restricted pods [ordered]', () => {
  const outer = (...args: string[]) => inner.outer(...args);

  beforeAll(async () => {
    await outer('create', 'namespace', 'restricted');
    await outer('label', 'namespace/restricted', 'pod-security.kubernetes.io/enforce=restricted');
  });

  it('a cluster with simulated nodes runs the example', async () => {
    await outer(
      'apply',
      '-k',
      inner.folder,
      ...(isLong() ? [] : [`-l=app.kubernetes.io/name notin (${unusedAddOns})`]),
    );
    await inner.findApiIn('restricted');
    await inner.applyExample();
    expect(await inner.scaleExample(3)).toBe(3);
    expect(await inner.kubectl('exec', 'deployment/hello', '--', 'hostname')).toMatch(/^hello-/);
    expect(await inner.kubectl('exec', 'deployment/hello', '--', 'curl', '-s', 'hello')).toMatch(/^hello-/);
  });

  it('the cluster recovers from a kill of its storage [long]', async () => {
    const { strikes } = await inner.json('chaos', 'inject', 'kill', 'instance=storage-1');
    expect([strikes, await inner.scaleExample(4)]).toEqual([1, 4]);
    expect(await outer('get', 'pod/storage-1', '-o=jsonpath={..lastState.terminated.exitCode}')).toBe('137');
  });

  it('the cluster runs the services of the example [long]', async () => {
    expect(await inner.priceTicket()).toBe('24 EUR');
  });

  it('orrery chaos kills one of those services [long]', async () => {
    expect(await inner.json('chaos', 'inject', 'kill', 'service=prices')).toMatchObject({ strikes: 1 });
  });

  it('status shows the build that the manifests name, and chaos, logs and events read the services', async () => {
    const image = await outer('get', 'deployment/scheduler', '-o=jsonpath={..image}');
    expect(image).toMatch(/:[\d.]+-[\da-f]{12}$/);
    // On a busy host, one status request can time out.
    await eventually('the scheduler is healthy', async () => (await inner.statusOf('scheduler'))[0]?.healthy === true);
    expect(await inner.statusOf('scheduler')).toMatchObject([{ build: image.split(':')[1] }]);
    expect(await inner.json('chaos', 'list')).toMatchObject({ faults: [] });
    expect(succeeded(await inner.orrery('logs', 'kubelet'))).toContain('kubelet-node-1 service started');
    expect(succeeded(await inner.orrery('events', 'registry.apps.deployments'))).toContain('hello');
  });

  const podsBeside = (name: string) =>
    outer(
      'get',
      'pods',
      `-l=app.kubernetes.io/name!=${name}`,
      '-o=jsonpath={.items[*].metadata.uid} {.items[*].status.containerStatuses[*].restartCount}',
    );

  it('a new permission of one service restarts no other [long]', async () => {
    const before = await podsBeside('watcher');
    await prepare('ServiceAccount');
    succeeded(await inner.command('deployment', 'images', inner.folder, 'watcher'));
    succeeded(await machine.orrery('image', 'load', `${inner.folder}/watcher.tar`));
    await outer('apply', '-k', inner.folder);
    await machine.shell(retried("kubectl -n restricted logs watcher-1 | grep 'found ServiceAccount default'"));
    expect(await podsBeside('watcher')).toBe(before);
  });

  it('status --check fails for a replica that does not start [long]', async () => {
    const check = async () => (await inner.orrery('status', '--check')).stderr;
    await outer('create', 'quota', 'full', '--hard=pods=1');
    await outer('wait', '--for=jsonpath={.status.used.pods}', 'quota/full');
    await outer('scale', 'deployment/scheduler', '--replicas=2');
    expect(await check()).toContain('not healthy: scheduler');
    await outer('scale', 'deployment/scheduler', '--replicas=1');
    await outer('delete', 'quota/full');
    succeeded(await inner.orrery('status', '--check'));
  });

  it("the guide's canary schedules the pods that name it, and both schedulers lead [long]", async () => {
    const canary = `${machine.folder}/canary`;
    const guide = readFileSync(`${repository}/docs/guides/deploy.md`, 'utf8');
    const [, overlay = ''] = /```yaml\n(.*?)```/s.exec(guide) ?? [];
    mkdirSync(canary);
    writeFileSync(`${canary}/kustomization.yaml`, overlay.replace('../inner', `../${basename(inner.folder)}`));
    await outer('apply', '-k', canary);
    await inner.kubectl('run', 'tried', '--image=nginx', '--overrides={"spec": {"schedulerName": "canary"}}');
    await inner.kubectl('wait', '--for=condition=Ready', 'pod/tried');
    await outer('rollout', 'status', 'deployment/scheduler-canary');
    succeeded(await inner.orrery('status', '--check'));
    expect(await inner.statusOf('scheduler')).toMatchObject([{ leader: true }, { leader: true }]);
    succeeded(await inner.command('deployment', 'rotate', inner.folder));
    await outer('delete', '-k', canary, '--cascade=foreground');
  });

  it('an interrupted rotation and a scaled webhook lose no write and no event, and restart nothing', async () => {
    const servedCertificate = () =>
      machine.shell(
        `node -e 'const s = tls.connect(6443, process.argv[1], { rejectUnauthorized: false }, () => console.log(s.getPeerX509Certificate().toString()) || s.destroy())' "$1"`,
        inner.address,
      );
    const [before, certificate] = [await podsBeside('till'), await servedCertificate()];
    const oldFile = readFileSync(`${inner.folder}/bus.json`, 'utf8');
    await load.start(500);
    const targets = { kinds: ['rotate', 'scale'], scaled: ['statefulset/till'], rolled: [], withVolume: [] } as const;
    const reports = await new Campaign(machine, inner, load, targets).run(1, 2);
    expect(reports.map(({ step }) => step)).toContain('rotate (interrupted)');
    await outer('scale', 'statefulset/till', '--replicas=1');
    await outer('wait', '--for=delete', 'pod/till-2');
    await load.untilServed();
    load.stop();
    expect((await load.verify()).events).toBeGreaterThan(0);
    expect(await podsBeside('till')).toBe(before);
    expect(await servedCertificate()).not.toBe(certificate);
    const accepted = readFileSync(`${inner.folder}/nats/config/access.conf`, 'utf8');
    expect(accepted).not.toContain(JSON.parse(oldFile).bus.password);
  });

  const scaleStorage = async (count: number) => {
    succeeded(await inner.command('deployment', 'scale-storage', inner.folder, String(count)));
    expect((await outer('get', 'pvc', '-o=name')).match(/storage/g)).toHaveLength(count);
  };
  const loseVolume = async (member: string) => {
    await inner.loseVolume(member);
    await machine.shell(retried(`kubectl -n restricted logs ${member} | grep 'service started'`));
  };

  it('the storage grows, loses its quorum with a volume, and gets it back', async () => {
    await scaleStorage(2);
    await loseVolume('storage-1');
    // Without the recorder, the services' problems are warnings.
    const { stdout, stderr } = await inner.orrery('why');
    expect(stdout + stderr).toMatch(/storage-1\) is unhealthy: its data folder was lost.* reset-quorum/);
    expect(succeeded(await inner.command('deployment', 'reset-quorum', inner.folder))).toContain('data of storage-2');
    await inner.findApiIn('restricted');
    expect(await inner.scaleExample(5)).toBe(5);
  });

  it('a member of three rejoins without its volume, and the storage shrinks again [long]', async () => {
    await scaleStorage(3);
    await loseVolume('storage-3');
    await scaleStorage(3);
    await scaleStorage(1);
    expect(await inner.scaleExample(6)).toBe(6);
  });

  it('a backup is restored into orrery up, and in the long tier into the deployment', async () => {
    const [saved, again] = [`${machine.folder}/saved`, `--data=${machine.folder}/again`];
    await inner.kubectl('create', 'configmap', 'saved');
    succeeded(await inner.orrery('backup', saved));
    succeeded(await inner.command('restore', saved, again));
    try {
      succeeded(await inner.command('up', again, '--port=0', '--bus=memory', '--reset=service'));
      await machine.kubectl(`--kubeconfig=${machine.folder}/again/kubeconfig`, 'get', 'configmap/saved');
    } finally {
      succeeded(await inner.command('down', again));
    }
    if (!isLong()) return;
    await inner.kubectl('delete', 'configmap', 'saved');
    succeeded(await inner.orrery('restore', saved));
    await inner.findApiIn('restricted');
    expect(await inner.kubectl('get', 'configmap/saved', '-o=name')).toBe('configmap/saved');
  });

  it('that backup makes a directory with its CA, and in the long tier is restored into a new namespace', async () => {
    const [copy, saved] = [new DeployedCluster(machine, 'copy'), `${machine.folder}/saved`];
    succeeded(await copy.command('deployment', 'write', copy.folder, `--from=${saved}`, '--reset=service'));
    const caOf = ({ folder }: DeployedCluster) =>
      /authority-data: .*/.exec(readFileSync(`${folder}/kubeconfig`, 'utf8'));
    expect(caOf(copy)?.[0]).toBe(String(caOf(inner)));
    if (!isLong()) return;
    await outer('delete', '-k', inner.folder, '--wait=false');
    succeeded(await copy.command('deployment', 'images', copy.folder));
    succeeded(await machine.orrery('image', 'load', `${copy.folder}/images.tar`));
    await copy.outer('create', 'namespace', 'orrery');
    await copy.outer('apply', '-k', copy.folder);
    await copy.findApiIn('orrery');
    succeeded(await copy.orrery('restore', saved));
    await copy.findApiIn('orrery');
    expect(await copy.kubectl('get', 'configmap/saved', '-o=name')).toBe('configmap/saved');
    expect(await copy.scaleExample(7)).toBe(7);
  });

  it('the overlay single is a whole cluster [long]', async () => {
    await inner.buildImages();
    succeeded(await machine.orrery('image', 'load', inner.images));
    await outer('apply', '-k', `${repository}/k8s-manifests/overlays/single`);
    await outer('rollout', 'status', 'statefulset/orrery');
    const nodes = await machine.shell(`cd
      kubectl -n restricted exec orrery-1 -- cat /var/lib/orrery/cluster/kubeconfig > single
      kubectl -n restricted port-forward orrery-1 16443:6443 > /dev/null & trap 'kill $!' EXIT
      ${retried('kubectl --kubeconfig single --server https://127.0.0.1:16443 wait --for condition=Ready node/node-1')}`);
    expect(nodes).toBe('node/node-1 condition met');
  });
});
