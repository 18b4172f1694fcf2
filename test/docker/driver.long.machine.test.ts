/**
 * @needs dockerd, docker, setpriv, socat, tini, curl, slirp4netns, newuidmap
 * @ordered
 */
import { copyFileSync, existsSync, readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { afterAll, beforeAll, expect, it, jest } from '@jest/globals';
import { writeTar } from '@orrery/runtime/tar';
import { busybox, RootlessMachine } from '../node/rootless/rootless-machine.ts';
import { eventually } from '../support/eventually.ts';
import { retried } from '../support/test-machine.ts';
import { DockerEngine, driverImage } from './docker-engine.ts';
import { typed, webPod } from './web-pod.ts';

jest.setTimeout(600_000);

const engine = new DockerEngine();
const rootless = new RootlessMachine();
const driver = `export ORRERY_DRIVER=docker ORRERY_DRIVER_IMAGE=${driverImage}`;
const type = (script: string, ...args: string[]) => typed(engine.user, `${driver}\n${script}`, ...args);
const failure = (script: string) => type(`${script} || echo "exit code $?"`);
const page = (port: number) => type(retried(`curl -fs --max-time 2 127.0.0.1:${port}/note`));
const onEngine = () => type('docker ps --all --quiet; docker volume ls --quiet');
const inHome = (file: string) => join(engine.user.folder, file);
const kubelet = (maxPods: number) =>
  writeFileSync(
    inHome('kubelet.yaml'),
    Buffer.from(
      `\ufeffapiVersion: kubelet.config.k8s.io/v1beta1\r\nkind: KubeletConfiguration\r\nmaxPods: ${maxPods}\r\n`,
      'utf16le',
    ),
  );

beforeAll(async () => {
  await Promise.all([engine.start('curl', 'date', 'sleep', 'md5sum'), rootless.start()]);
  await engine.loadDriverImage();
});
afterAll(() => Promise.all([engine.remove(), rootless.remove()]));

it("starts separate services from this host's files, and runs an image of its Docker on two nodes", async () => {
  kubelet(77);
  const spec = '{apiVersion: orrery.dev/v1alpha1, kind: Cluster, nodes: 2, port: 7443, kubeletConfig: kubelet.yaml}';
  writeFileSync(inHome('orrery.yaml'), spec);
  writeFileSync(
    inHome('web.tar'),
    writeTar(busybox().filter(({ path, type }) => path !== 'bin/busybox' || type === 'file')),
  );
  const output = await type(
    'orrery up dev --config orrery.yaml --processes --control-api on --publish 8080:30080 --json',
  );
  expect(JSON.parse(output.split('\n').at(-1) ?? '').server).toBe('https://127.0.0.1:7443');
  await type(
    `docker import --change 'ENV PATH=/bin' web.tar web:1; orrery image load web:1 --name dev
    on dev apply --validate=false -f - <<< "$1"; on dev wait --for=condition=Ready --timeout=2m pod/web
    on dev exec web -- sh -c 'echo saved > /www/note; echo kept > /host/note; chown 999:998 /www/note; chmod 644 /www/note'`,
    webPod('web:1'),
  );
  expect(await page(8080)).toBe('saved');
  expect(await type("on dev get nodes -o 'jsonpath={..capacity.pods}'")).toBe('77 77');
});

it('carries a large download whole, also after thousands of aborted connections', async () => {
  const sum = await type("on dev exec web -- sh -c 'head -c 100000000 /dev/urandom > /www/large; md5sum < /www/large'");
  const abort = `for (let n = 0; n < 3000; n++) await new Promise((done) => {
    const socket = net.connect(7443, '127.0.0.1', () => socket.resetAndDestroy()).on('close', done); })`;
  const download = 'curl -fs 127.0.0.1:8080/large --limit-rate 20M | md5sum & node --input-type=module -e "$1"; wait';
  expect(await type(download, `import net from 'node:net'; ${abort}`)).toBe(sum);
  await type('on dev exec web -- rm /www/large');
});

it('kills a service, and ends a fault on Ctrl-C', async () => {
  await type(`orrery kill scheduler-1 --name dev; ${retried('orrery status dev --check > /dev/null')}`);
  const list = 'orrery chaos list --name dev --json';
  await type(`set -m; orrery chaos inject partition service=scheduler duration=1h --name dev > /dev/null 2>&1 &
    ${retried(`[[ $(${list}) == *partition* ]]`)}; kill -INT -$!; wait $! || :`);
  expect(await type(list)).not.toContain('partition');
});

it('keeps its data through a restart of the engine, and reads the files again at the next start', async () => {
  await engine.restart();
  expect(JSON.parse(await type('orrery list --json'))).toMatchObject([{ name: 'dev', state: 'stopped' }]);
  kubelet(88);
  expect(await type('orrery logs scheduler --name dev')).toContain('scheduler-1');
  await type('orrery up dev --reset processes');
  expect(await page(8080)).toBe('saved');
  expect(await type("on dev exec web -- cat /host/note; on dev get nodes -o 'jsonpath={..capacity.pods}'")).toBe(
    'kept\n88 88',
  );
});

it('moves a snapshot file to a rootless cluster and back', async () => {
  const state = "exec web -- sh -c 'stat -c %u:%g /www/note; cat /www/note /host/note'";
  await type('orrery snapshot save seeded --volumes --name dev; orrery down dev');
  await type('orrery snapshot export seeded there.orrery --images --name dev; orrery down dev --remove');
  copyFileSync(inHome('there.orrery'), join(rootless.folder, 'there.orrery'));
  await rootless.asRoot('chown nobody ~/there.orrery');
  await typed(rootless, 'orrery up there --from there.orrery --bus memory');
  expect(await typed(rootless, `on there ${state}`)).toBe('999:998\nsaved\nkept');
  await typed(
    rootless,
    `on there exec web -- sh -c 'echo moved > /www/note'; orrery snapshot save again --volumes --name there
    orrery snapshot export again back.orrery --images --name there; orrery down there --remove`,
  );
  writeFileSync(inHome('back.orrery'), readFileSync(join(rootless.folder, 'back.orrery')));
  await type('orrery up back --from - --bus memory < back.orrery');
  expect(await type(`on back ${state}`)).toBe('999:998\nmoved\nkept');
});

it('keeps a fork when its original is removed, and removes the volume with the fork', async () => {
  await type('orrery fork later --name back --volumes; orrery down later; orrery down back --remove; orrery up later');
  await type(retried('on later exec web -- grep -q moved /www/note 2> /dev/null'));
  await type('orrery down later --remove');
  expect(await onEngine()).toBe('');
});

it('removes an ephemeral cluster and its fork even if their relays die with the owner', async () => {
  const owner = await type('sleep 600 > /dev/null 2>&1 & echo $!');
  const pidOf = async (command: string) => JSON.parse(await type(`orrery ${command} --json 2> /dev/null`)).pid;
  const first = await pidOf(`up brief --ephemeral --detach --owner ${owner}`);
  const second = await pidOf(`fork briefer --name brief --remove-with ${owner}`);
  await type(`kill -9 ${first} ${second} ${owner}`);
  await eventually('the engine has removed both', async () => (await onEngine()) === '');
  await type('orrery down brief; orrery down briefer');
  expect(existsSync(inHome('.local/state/orrery/brief'))).toBe(false);
});

it('says that a published port is taken, and frees the others', async () => {
  const start = 'orrery up clash --bus memory --containers runc --port 7444 --publish 8080:80 --publish 7444:443';
  expect(await failure(start)).toContain('port 7444 of 127.0.0.1: another process listens there');
  expect([await onEngine(), await engine.user.asRoot('ss -Hltn')]).toEqual(['', '']);
});

it('does not begin again silently when its volume has gone', async () => {
  await type('orrery up --bus memory; orrery down; docker system prune --force --volumes');
  expect(await failure('orrery up')).toMatch(/this Docker engine has no volume orrery-\w+; choose .* --remove forgets/);
  await type('orrery down --remove');
  expect(existsSync(inHome('.orrery'))).toBe(false);
});

it('gives a cluster the defaults of orrery init, also after a restart', async () => {
  const inProject = (script: string) => type(`cd project; ${script}`);
  await type('orrery init project');
  expect(await inProject('orrery up fresh')).toContain('using orrery.yaml');
  expect(await inProject('orrery down fresh; orrery up fresh')).not.toContain('is not used');
  const shown = JSON.parse(await inProject('orrery config view fresh --json'));
  expect(shown).toMatchObject({ kubernetesVersion: '1.38', containers: 'runc' });
  expect(await inProject('orrery snapshot save first --volumes --name fresh')).toContain('and the volumes');
  await inProject('orrery down fresh --remove');
});

it('says that the engine has too little memory', async () => {
  await engine.host.shell(
    "sed 's/^MemTotal:.*/MemTotal: 500000 kB/' /proc/meminfo > ~/meminfo; mount --bind ~/meminfo /proc/meminfo",
  );
  expect(await failure('orrery up small')).toMatch(/has 488 MiB of memory, and a cluster needs 1 GiB; give it more/);
});
