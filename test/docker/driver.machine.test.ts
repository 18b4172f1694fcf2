/**
 * @needs dockerd, docker, setpriv, socat, tini, curl
 * @ordered
 */
import { existsSync, readdirSync, statSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { afterAll, beforeAll, expect, it, jest } from '@jest/globals';
import { CertificateAuthority } from '@orrery/certificates';
import { writeTar } from '@orrery/runtime/tar';
import {
  otherArchitecture,
  platformArchive,
} from '../../apps/container-runtime/src/image-build/platform-archive.fixture.ts';
import { MockRegistry } from '../../apps/container-runtime/src/images/mock-registry.fixture.driver.ts';
import { busybox } from '../node/rootless/rootless-machine.ts';
import { eventually } from '../support/eventually.ts';
import { repository } from '../support/orrery-command.ts';
import { retried } from '../support/test-machine.ts';
import { DockerEngine, driverImage, userAddress } from './docker-engine.ts';
import { typed, webPod } from './web-pod.ts';

jest.setTimeout(300_000);

const engine = new DockerEngine();
const registry = new MockRegistry();
const type = (script: string, ...args: string[]) => typed(engine.user, script, ...args);
const failure = (script: string) => type(`${script} || echo "exit code $?"`);
const page = (port: number) => type(retried(`curl -fs --max-time 2 127.0.0.1:${port}/note`));
const up = `orrery up dev --driver docker --driver-image ${driverImage}`;
const clusters = () => join(engine.user.folder, '.local/state/orrery');
const resolveAt = (
  server: string,
) => `const resolver = new dns.promises.Resolver({ timeout: 1000, tries: 1 }); resolver.setServers(['${server}']);
  resolver.resolve4('web.default.svc.cluster.local').then(([found]) => console.log(found), () => process.exit(1))`;
const onEngine = () => type('docker ps --all --quiet; docker volume ls --quiet');

/** Of `corp.example`. Unlike a registry on loopback, a mirror needs a trusted certificate. */
let mirror: MockRegistry;
let started: { container: string; dashboard: string; pid: number };

beforeAll(async () => {
  await engine.start('cat', 'curl', 'date', 'mkdir', 'ps', 'rm', 'sleep');
  await Promise.all([engine.loadDriverImage(), registry.start(engine.user.networkNamespace)]);
  registry.addImage('busybox', [writeTar(busybox())]);
  const authority = await CertificateAuthority.create('company');
  const { certificate: cert, key } = await authority.issue({ commonName: 'mirror', names: ['127.0.0.1'] });
  writeFileSync(join(engine.user.folder, 'company.crt'), authority.keyPair.certificate);
  mirror = await new MockRegistry({ cert, key }).start(engine.user.networkNamespace);
  mirror.addImage('busybox', [writeTar(busybox())]);
});
afterAll(async () => {
  registry.close();
  mirror.close();
  await engine.remove();
});

it('says what is wrong with the engine, a flag or a port, and leaves nothing [long]', async () => {
  expect(await failure(`DOCKER_HOST=unix://$HOME/none.sock ${up}`)).toMatch(
    /engine is not running; start it.*code 1$/s,
  );
  expect(await type('DOCKER_HOST=unix://$HOME/none.sock orrery doctor')).toMatch(
    /^(?!.*Docker can run).*unusable the Docker engine is not running/s,
  );
  expect(await failure(`PATH=/none ${process.execPath} bin/${up}`)).toContain('there is no docker command on PATH');
  expect(await failure(`${up} --node-mount /a:/b`)).toMatch(/--node-mount: the container has none of .*code 2$/s);
  const taken = registry.host.split(':')[1];
  expect(await failure(`${up} --port ${taken}`)).toContain(`port ${taken} of 127.0.0.1: another process listens there`);
  expect([await onEngine(), readdirSync(clusters())]).toEqual(['', []]);
});

it("runs a pod from the user's own registry, and publishes its port and the dashboard on the user's loopback", async () => {
  const options = { registries: { mirrors: { 'corp.example': [`https://${mirror.host}`] } } };
  await type('mkdir -p "$clusters/dev"; echo "$1" > "$clusters/dev/container-runtime.json"', JSON.stringify(options));
  started = JSON.parse(
    await type(
      `SSL_CERT_FILE=company.crt DOCKER_DEFAULT_PLATFORM=linux/${otherArchitecture} ${up} --bus memory --containers runc --control-api on \\
        --publish 8080:30080 --publish 5353:30053/udp --driver-capabilities WAKE_ALARM --json 2> notes || cat notes`,
    ),
  );
  await type(
    `on dev apply --validate=false -f - <<< "$1"; on dev wait --for=condition=Ready --timeout=2m pod/web
    on dev exec web -- sh -c 'echo saved > /www/note; echo kept > /host/note'`,
    webPod(`${registry.host.replace('127.0.0.1', 'localhost')}/images:busybox`),
  );
  expect(await page(8080)).toBe('saved');
  expect(await type('curl -fs "$1"', started.dashboard)).toContain('<title>');
  expect(await failure('orrery up dev')).toContain('a cluster is running from');
});

it("pulls with the user's CA, gives a pod the added capability, and names the field for a missing one [long]", async () => {
  for (const capability of ['WAKE_ALARM', 'SYS_TIME']) {
    const [name, securityContext] = [capability.slice(-4).toLowerCase(), { capabilities: { add: [capability] } }];
    const containers = [{ name, image: 'corp.example/images:busybox', command: ['sh', '-c', ':'], securityContext }];
    const pod = { apiVersion: 'v1', kind: 'Pod', metadata: { name }, spec: { restartPolicy: 'Never', containers } };
    await type('on dev create --validate=false -f - <<< "$1"', JSON.stringify(pod));
  }
  await type('on dev wait --for=jsonpath={.status.phase}=Succeeded --timeout=2m pod/larm');
  await eventually('the Event', async () => /SYS_TIME; .* driverCapabilities/.test(await type('on dev get events')));
  await type('on dev delete pods larm time --wait=false');
});

it('loads an index with one other platform, and fails for what no node can use [long]', async () => {
  const load = (name: string, platforms: Parameters<typeof platformArchive>[1]) => {
    writeFileSync(join(engine.user.folder, 'image.tar'), platformArchive(`localhost/${name}:1`, platforms));
    return failure('orrery image load image.tar --name dev');
  };
  expect(await load('other', { held: [otherArchitecture] })).toMatch(/exec format error.*\nloaded localhost\/other:1$/);
  expect(await load('other', { held: ['s390x', 'riscv64'] })).toMatch(/^orrery: \S+ is not loaded: .*\nexit code 1$/);
  expect(await type('orrery image list --name dev')).toMatch(/other:1 .*node-1/);
  const damaged = { held: [otherArchitecture], layers: [Buffer.alloc(1024, 'no tar')] };
  expect(await load('damaged', damaged)).toMatch(/is not present on node-1: .*\nexit code 1$/);
  await type('on dev create deployment other --image=localhost/other:1 --replicas=0');
});

it("names Docker's disk where that is full [long]", async () => {
  const inContainer = (...command: string[]) => engine.docker('exec', started.container, ...command);
  await inContainer('mount', '-t', 'tmpfs', '-o', 'size=4k', 'tmpfs', 'dev/images');
  const printed = await failure('orrery image load image.tar --name dev');
  await inContainer('umount', 'dev/images');
  expect(printed).toMatch(/no space left on the Docker engine's disk.*\nexit code 1$/);
});

it('publishes a UDP port [long]', async () => {
  const spec = { type: 'NodePort', ports: [{ port: 53, protocol: 'UDP', nodePort: 30053, name: 'dns' }] };
  await type('on dev patch service kube-dns -n kube-system --type=merge -p "$1"', JSON.stringify({ spec }));
  const clusterIp = await type('on dev get service web -o jsonpath={.spec.clusterIP}');
  expect(await type(retried('node -e "$1"'), resolveAt('127.0.0.1:5353'))).toBe(clusterIp);
});

it('forwards commands with their exit codes and files', async () => {
  expect(await failure('orrery snapshot restore absent --name dev')).toMatch(/"absent" not found.*\nexit code 1$/);
  const advanced = Date.parse(await type('orrery time advance 1m --name dev 2> /dev/null'));
  expect(advanced).toBeGreaterThan(Date.now());
  await type(`orrery snapshot save first --volumes --name dev`);
  const exported = await type('orrery snapshot export first "ü $&.orrery" --images --name dev');
  const file = join(engine.user.folder, 'ü $&.orrery');
  expect(exported).toContain(`exported first to ${file} (`);
  expect(statSync(file).mode & 0o777).toBe(0o600);
  expect(await failure('orrery snapshot export first - --name dev 2>&1 > /dev/full')).toMatch(
    /\norrery: cannot write to standard output: ENOSPC[^\n]*\nexit code 1$/,
  );
  expect(await failure('orrery image load "./ü $&.orrery" --name dev')).toMatch(
    /^orrery: \.\/ü \$&\.orrery is not an image/,
  );
});

it('opens its ports again after its relay was killed [long]', async () => {
  await type(`kill -9 ${started.pid}; ${retried('! curl -s 127.0.0.1:8080 > /dev/null')}; orrery status dev --check`);
  expect(await page(8080)).toBe('saved');
});

it('is listed as running without its relay, and orrery up keeps its container [long]', async () => {
  const { processId } = JSON.parse(await type('cat "$clusters/dev/run/processes.json"')).launcher;
  const startedAt = () => engine.docker('inspect', '--format={{.State.StartedAt}}', started.container);
  const before = await startedAt();
  await type(`kill -9 ${processId}; ${retried('! curl -s 127.0.0.1:8080 > /dev/null')}`);
  expect(JSON.parse(await type('orrery list --json'))).toMatchObject([{ name: 'dev', state: 'running' }]);
  await type('orrery up dev');
  expect([await page(8080), await startedAt()]).toEqual(['saved', before]);
});

it('refuses down on another engine, and keeps the cluster [long]', async () => {
  const other = `DOCKER_HOST=${await engine.host.startOtherDaemon()}`;
  for (const flags of ['', '--remove'])
    expect(await failure(`${other} orrery down dev ${flags}`)).toMatch(/on another Docker engine .*code 1$/s);
  expect(await page(8080)).toBe('saved');
});

it('keeps its data through a restart of the container [long]', async () => {
  await type(`on dev exec web -- sh -c 'echo later > /www/note'; docker restart ${started.container}`);
  expect(await page(8080)).toBe('later');
  expect(await type('on dev exec web -- cat /host/note')).toBe('kept');
});

it('forks a snapshot into a second container, which goes with its owner [long]', async () => {
  const owner = await type('sleep 600 > /dev/null 2>&1 & echo $!');
  await type(`orrery fork copy --name dev --volumes --snapshot first --publish 8081:30080 --remove-with ${owner}`);
  expect([await page(8081), await page(8080)]).toEqual(['saved', 'later']);
  expect(
    await type("docker inspect --format '{{.HostConfig.CapAdd}}' $(docker ps --quiet --filter name=copy)"),
  ).toContain('WAKE_ALARM');
  await type(`kill -9 ${owner}`);
  await eventually('the fork is removed', async () => !existsSync(join(clusters(), 'copy')));
  expect(await engine.docker('ps', '--all', '--format={{.Names}}')).toBe(started.container);
  expect(await engine.docker('exec', started.container, 'ls', '-A')).toBe('dev');
});

it("starts an ephemeral cluster from the file, with port 80 on emulated macOS, and removes it after its owner's death [long]", async () => {
  const owner = await type('sleep 600 > /dev/null 2>&1 & echo $!');
  const flags = `--ephemeral --detach --owner ${owner} --bus memory --publish 80:30080 --publish 53:30053/udp`;
  await engine.user.asRoot('echo 0 > /proc/sys/net/ipv4/ip_unprivileged_port_start');
  const macOs = `EMULATED_PLATFORM=darwin NODE_OPTIONS=--import=${repository}/test/cli/other-system.fixture.mjs`;
  expect(await type(`${macOs} ${up.replace('dev', 'brief')} --from "ü $&.orrery" ${flags}`)).toContain(
    `localhost/other:1 is for linux/${otherArchitecture}`,
  );
  expect(await page(80)).toBe('saved');
  await type(retried('node -e "$1"'), resolveAt('127.0.0.1'));
  const fromElsewhere = (...command: string[]) => engine.host.run(command).then(({ exitCode }) => exitCode);
  // The reset may arrive while curl connects, sends or receives.
  expect([7, 55, 56]).toContain(await fromElsewhere('curl', '-fs', `${userAddress}/note`));
  expect(await fromElsewhere(process.execPath, '-e', resolveAt(userAddress))).toBe(1);
  await type(`kill -9 ${owner}`);
  await eventually('it is removed', async () => !existsSync(join(clusters(), 'brief')));
});

it('starts a restored backup with the images that were loaded before, by the command that restore prints [long]', async () => {
  writeFileSync(join(engine.user.folder, 'early.tar'), writeTar(busybox().filter(({ type }) => type === 'file')));
  const printed = await type(
    `on dev create configmap kept; orrery backup saved --name dev; docker import early.tar early:1
    orrery restore saved --name again --driver docker; orrery image load early:1 --name again > /dev/null
    echo '{"cdiFolders": ["/cdi"]}' > "$clusters/again/container-runtime.json"`,
  );
  const start = /orrery up again --driver docker.*/.exec(printed)?.[0];
  await type(`${start} --driver-image ${driverImage} --reset publish`.replace(/ --publish \S+/g, ''));
  expect(await type('on again get configmap kept -o name')).toBe('configmap/kept');
  expect(await type('orrery image list --name again')).toContain('early:1');
});

it('forgets a deleted container-runtime.json, and stops when its directory is deleted [long]', async () => {
  const containerOf = async () => JSON.parse(await type('cat "$clusters/again/cluster-record.json"')).docker.container;
  const container = await containerOf();
  const files = () => engine.docker('exec', container, 'ls', 'again');
  expect(await files()).toContain('container-runtime.json');
  await type('rm "$clusters/again/container-runtime.json"; orrery down again; orrery up again');
  expect(await files()).not.toContain('container-runtime.json');
  await type(
    `rm -r "$clusters/again"; docker wait ${container}; docker rm ${container}; docker volume rm ${container}`,
  );
});

it('leaves no container, volume or directory after down --remove', async () => {
  await type('orrery down dev --remove');
  expect([await onEngine(), readdirSync(clusters())]).toEqual(['', []]);
});
