/** @needs docker, dockerd, mmdebstrap, npm, socat */
import { writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { afterAll, beforeAll, describe, expect, it, jest } from '@jest/globals';
import { CertificateAuthority } from '@orrery/certificates';
import { packedOnce } from '../../tools/pack/packed-once.ts';
import { succeeded } from '../support/orrery-command.ts';
import { aptServer, loadBaseImages, serveDebianPackages } from './base-images.ts';
import { DockerEngine, privilegeFlags } from './docker-engine.ts';
import { dockerfile } from './dockerfile.ts';
import { pod, podWithVolume, StandaloneContainer } from './standalone-container.ts';

const buildTimeoutMs = 15 * 60_000;
jest.setTimeout(buildTimeoutMs);

const engine = new DockerEngine();
const { user } = engine;
const onEngine = engine.host.shell.bind(engine.host);

/** The installed package. `env` has variables such as `NAME=value`. */
function orrery(args: readonly string[], env: readonly string[] = []) {
  const command = ['/usr/bin/env', ...env, process.execPath, join(user.folder, 'my package/bin/orrery.mjs'), ...args];
  return user.run(command, '', buildTimeoutMs);
}

const up = (name: string, ...env: string[]) => orrery(['up', name, '--driver=docker'], env);
const builtImage = () => engine.docker('images', '--format={{.Repository}}:{{.Tag}}', 'orrery-driver');

beforeAll(async () => {
  await engine.start();
  await loadBaseImages(onEngine);
  // As a file system of Windows would have it.
  await user.asRoot(
    `cd; mkdir 'my package'; cd 'my package'; tar -xzf "$1" --strip-components=1; find . -type f -exec chmod 644 {} +
    sed -i 's/$/\\r/' dist/apps/orrery/{bin,docker}/*`,
    await packedOnce(),
  );
});
afterAll(() => engine.remove());

it('a --driver-image that cannot be pulled is explained', async () => {
  expect(await orrery(['up', 'pulled', '--driver=docker', '--driver-image=127.0.0.1:5000/absent'])).toMatchObject({
    exitCode: 1,
    stderr: expect.stringMatching(/cannot pull 127.0.0.1:5000\/absent; check the name .* connection refused/),
  });
});

describe('the Dockerfile of the installed package [ordered]', () => {
  const container = new StandaloneContainer(engine, 'cluster');
  const inContainer = (command: string) => container.shell(`orrery ${command}`);

  it("says why a build fails without Debian's packages, and leaves no container", async () => {
    expect(await up('first', 'DOCKER_BUILDKIT=0')).toMatchObject({
      exitCode: 1,
      stderr: expect.stringContaining("cannot build the driver's image: containers cannot reach Debian's packages"),
    });
    expect(await engine.docker('ps', '--all', '--quiet')).toBe('');
  });

  it('is built once for two commands that start together', async () => {
    await serveDebianPackages(onEngine);
    const outcomes = await Promise.all(['first', 'second'].map((name) => up(name, 'DOCKER_BUILDKIT=0')));
    outcomes.forEach(succeeded);
    const messages = outcomes.map(({ stderr }) => stderr).join('');
    expect(messages.match(/building the image orrery-driver:/g)).toHaveLength(1);
    expect(messages).toContain("installing Debian's packages");
    for (const name of ['first', 'second']) succeeded(await orrery(['down', name, '--remove']));
  });

  it('makes an image of at most 300 MB', async () => {
    const bytes = await engine.docker('image', 'inspect', '--format={{.Size}}', await builtImage());
    expect(Number(bytes)).toBeLessThanOrEqual(300e6);
  });

  it('has all that orrery doctor looks for, but kubectl', async () => {
    await engine.docker('network', 'create', 'tests');
    const dockerFlags = [...privilegeFlags, '--network=tests', '--network-alias=database.example'];
    const upFlags = ['--nodes=2', '--proxy-mode=nftables'];
    expect(await container.run({ image: await builtImage(), dockerFlags, upFlags })).toMatch(/Orrery is ready$/);
    expect((await inContainer('doctor')).match(/(?<=missing +)\S+/g)).toEqual(['kubectl']);
  });

  it('runs pods with unusual needs', async () => {
    const parameters = { enforceSize: 'true' };
    const sized = { metadata: { name: 'sized' }, provisioner: 'local.orrery.dev', parameters };
    const add = ['NET_ADMIN', 'IPC_LOCK', 'SYS_NICE', 'SYS_PTRACE', 'DAC_READ_SEARCH'];
    const otherUser = { runAsUser: 1000, seccompProfile: { type: 'RuntimeDefault' } };
    const sysctls = [{ name: 'net.ipv4.ip_unprivileged_port_start', value: '0' }];
    await container.apply(
      { apiVersion: 'storage.k8s.io/v1', kind: 'StorageClass', volumeBindingMode: 'WaitForFirstConsumer', ...sized },
      ...podWithVolume('sized', { storageClassName: 'sized' }),
      pod('capable', 'sleep 3600', { dnsPolicy: 'Default' }, { securityContext: { capabilities: { add } } }),
      pod('shared', 'sleep 3600', { shareProcessNamespace: true, securityContext: { ...otherUser, sysctls } }),
      pod('mapped', 'sleep 3600', { hostUsers: false }),
      pod('on-node', 'sleep 3600', { hostNetwork: true, hostPID: true }),
    );
    await container.wait('condition=Ready', ['--all']);
    expect(await container.inPod('shared', 'id -u')).toBe('1000');
    await container.inPod('capable', 'ip address add 192.0.2.200/32 dev lo; renice -n -5 -p $$');
    await container.inPod('sized', '! dd if=/dev/zero of=/data/big bs=1M count=20; rm /data/big');
  });

  it.each(['capable', 'shared', 'on-node'])("resolves the Docker network's names in the pod %s", async (name) => {
    const address = await container.shell('hostname -i');
    expect(await container.inPod(name, 'nslookup -type=a database.example.')).toContain(`Address: ${address}`);
  });

  it('says which capability a pod cannot get', async () => {
    await container.apply(pod('clock', 'true', {}, { securityContext: { capabilities: { add: ['SYS_TIME'] } } }));
    await container.wait('jsonpath={.status.containerStatuses[0].state.waiting.reason}=CreateContainerError', [
      'clock',
    ]);
    expect(await container.kubectl(['get', 'pod', 'clock', '-o=jsonpath={..waiting.message}'])).toContain('SYS_TIME');
    await container.kubectl(['delete', 'pod', 'clock']);
  });

  it.each(['partition', 'cpu rate=50%'])('injects %s into a pod', async (fault) => {
    await inContainer(`chaos inject ${fault} pod=shared duration=1s`);
  });

  it('restores a snapshot with a volume whose size is enforced', async () => {
    await container.inPod('sized', 'echo saved > /data/note');
    await inContainer('snapshot save first --volumes');
    await container.inPod('sized', 'echo changed > /data/note');
    await inContainer('snapshot restore first');
    await container.wait('condition=Ready', ['sized']);
    expect(await container.inPod('sized', 'cat /data/note')).toBe('saved');
    await engine.docker('stop', '--time=60', container.name);
    await container.remove();
  });

  it("names the cure where Debian's mirror has the certificate of an unknown CA", async () => {
    await engine.docker('image', 'rm', await builtImage());
    const authority = await CertificateAuthority.create('company');
    const { certificate, key } = await authority.issue({ commonName: 'mirror', names: [aptServer.address] });
    writeFileSync(join(user.folder, 'company.crt'), authority.keyPair.certificate);
    await onEngine(
      `echo "$2" > ~/mirror.pem; socat OPENSSL-LISTEN:443,fork,verify=0,cert=$HOME/mirror.pem TCP:$3:${aptServer.port} &> /dev/null &
      printf '%s\\n' "FROM $1" "RUN echo 'deb [trusted=yes] https://$3 ./' > /etc/apt/sources.list" | docker build --tag "$1" -`,
      ...[dockerfile.debianImage, `${certificate}\n${key}`, aptServer.address],
    );
    expect((await up('third', 'DOCKER_BUILDKIT=0')).stderr).toContain('name the file of its CA in NODE_EXTRA_CA_CERTS');
  });

  it("is built by BuildKit too, with that CA, and for the engine's architecture", async () => {
    const variables = ['NODE_EXTRA_CA_CERTS=company.crt', 'DOCKER_DEFAULT_PLATFORM=linux/s390x'];
    // Debian's client uses the engine's BuildKit without the buildx plugin.
    const outcome = await up('third', 'DOCKER_BUILDKIT=1', 'PATH=/usr/bin', ...variables);
    succeeded(outcome);
    expect(outcome.stderr).toContain("installing Debian's packages");
    const history = await engine.docker('image', 'history', '--format={{.Comment}}', await builtImage());
    expect(history).toContain('buildkit');
    succeeded(await orrery(['down', 'third', '--remove']));
  });
});
