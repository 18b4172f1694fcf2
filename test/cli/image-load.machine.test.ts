/** @needs dockerd, docker, podman, setpriv */
import { rmSync, writeFileSync } from 'node:fs';
import { dirname, join } from 'node:path';
import { afterAll, beforeAll, describe, expect, it } from '@jest/globals';
import { buildImage, busyboxFiles } from '@orrery/container-runtime';
import { kubectlPath } from '../support/kubectl-versions.ts';
import { succeeded, withoutAddOns } from '../support/orrery-command.ts';
import { retried, TestMachine } from '../support/test-machine.ts';

const machine = new TestMachine();
const home = dirname(machine.data);

/** Both engines at their default paths, which only this machine sees. */
const startEngines = `cd; mkdir lib; mount --bind lib /var/lib; mount -t tmpfs tmpfs /run; mount -t tmpfs tmpfs /dev/shm
echo "{\\"deprecated-key-path\\": \\"$HOME/key.json\\"}" > daemon.json
dockerd --config-file daemon.json --bridge none --iptables=false > docker.log 2>&1 &
${retried('docker version')}
docker load --input docker.tar; docker tag in-docker in-docker:other; podman load --input podman.tar`;
const stopDocker = 'pid=$(cat /run/docker.pid) && kill $pid && timeout 60 tail --pid=$pid -f /dev/null';

const load = (...args: string[]) => machine.orrery('image', 'load', ...args);

async function expectPodsToRun(): Promise<void> {
  const images = { docker: 'in-docker', podman: 'localhost/in-podman:1' };
  for (const [name, image] of Object.entries(images))
    await machine.kubectl('run', name, `--image=${image}`, '--image-pull-policy=Never', '--restart=Never');
  for (const name of Object.keys(images))
    expect(await machine.shell(retried('"$1" logs "$2" | grep .'), kubectlPath(), name)).toBe(`from ${name}`);
}

beforeAll(async () => {
  await machine.start();
  const busybox = await busyboxFiles();
  const repeated = { '/repeated': { content: 'twice' } };
  for (const [engine, reference] of [
    ['docker', 'in-docker'],
    ['podman', 'localhost/in-podman:1'],
  ] as const) {
    const recipe = { reference, baseLayers: [busybox, repeated], files: repeated, isCompressed: false };
    writeFileSync(join(home, `${engine}.tar`), buildImage({ ...recipe, entrypoint: ['/bin/echo', `from ${engine}`] }));
  }
  await machine.shell(startEngines);
});

afterAll(async () => {
  await machine.run(['sh', '-c', stopDocker]);
  await machine.remove();
});

describe('kind load with real containers [ordered] [long]', () => {
  const kind = (...args: string[]) => machine.run([join(home, 'bin/kind'), ...args, '--name=my-operator-test-e2e']);
  afterAll(async () => void succeeded(await kind('delete', 'cluster')));

  it('takes images from Docker and from archives, and a worker runs them', async () => {
    const config = join(home, 'kind.yaml');
    writeFileSync(config, 'kind: Cluster\napiVersion: kind.x-k8s.io/v1alpha4\nnodes: [{}, { role: worker }]');
    succeeded(await machine.orrery('kind', join(home, 'bin'), '--containers', 'runc'));
    succeeded(await kind('create', 'cluster', '--config', config));
    succeeded(await kind('load', 'docker-image', 'in-docker'));
    succeeded(await kind('load', 'image-archive', join(home, 'podman.tar')));
    expect((await kind('load', 'docker-image', 'absent:1')).exitCode).toBe(1);
    await expectPodsToRun();
    const pods = await machine.kubectl('get', 'pods', '-A', '-oname', '-lk8s-app in (kindnet,kube-dns,kube-proxy)');
    expect(pods.split('\n')).toHaveLength(5);
  });

  it('takes a compressed archive from a pipe, says that a pod runs it, and removes it under that pod', async () => {
    const image = 'localhost:1/piped:1';
    const orrery = async (...args: string[]) =>
      succeeded(
        await machine.run([...machine.orreryCommand.slice(0, 2), 'image', ...args, '--name=kind-my-operator-test-e2e']),
      );
    const files = { ...(await busyboxFiles()), '/note': { content: 'piped' } };
    writeFileSync(join(home, 'piped.tar'), buildImage({ reference: image, files, command: ['sleep', '600'] }));
    await machine.shell('cd; bin/kind load image-archive <(gzip -1 < piped.tar) --name=my-operator-test-e2e');
    expect(await orrery('list')).toMatch(/^localhost:1\/piped:1 .* yes +\S+-control-plane,\S+-worker$/m);
    await machine.kubectl('run', 'piped', `--image=${image}`, '--image-pull-policy=Always');
    await machine.kubectl('wait', '--for=condition=Ready', '--timeout=90s', 'pod/piped');
    expect(await machine.shell(retried('"$1" events --for pod/piped | grep Pulled'), kubectlPath())).toMatch(
      /Normal .*Using the loaded image "localhost:1\/piped:1", not one from its registry: .*ECONNREFUSED/,
    );
    expect(await orrery('remove', image)).toBe(`removed ${image}\n`);
    expect(await orrery('list')).not.toContain(image);
    expect((await machine.orrery('image', 'list', '--data', '/nowhere')).stderr).toContain('there is no cluster');
    expect(await machine.kubectl('exec', 'piped', '--', 'cat', '/note')).toBe('piped');
  });
});

describe('orrery image load IMAGE', () => {
  afterAll(async () => {
    succeeded(await machine.orrery('down'));
    rmSync(machine.data, { recursive: true, force: true });
  });

  it('takes images from Docker and Podman, which pods run, and which are listed until they are removed', async () => {
    await machine.up(...withoutAddOns());
    expect(succeeded(await load('in-docker', 'in-podman:1')).split('\n')).toEqual([
      'pods must name in-podman:1 as localhost/in-podman:1',
      'loaded docker.io/library/in-docker:latest',
      'loaded localhost/in-podman:1',
      '',
    ]);
    await expectPodsToRun();

    const image = 'localhost/in-podman:1';
    const list = async () => succeeded(await machine.orrery('image', 'list'));
    expect(await list()).toContain(image);
    expect(succeeded(await machine.orrery('image', 'remove', image))).toBe(`removed ${image}\n`);
    expect(await list()).not.toContain(image);
  });

  it('says what each engine responded where none has the image', async () => {
    expect(await load('absent:1')).toMatchObject({
      exitCode: 1,
      stderr: 'orrery: cannot load the image absent:1\n  docker: no such image\n  podman: no such image\n',
    });
    expect((await load('--from', 'podman', 'in-docker')).stderr).toMatch(
      /in-docker:latest\n {2}podman: no such image\n$/,
    );
  });

  it('says that an engine is not installed [long]', async () => {
    const command = ['env', `PATH=${home}`, ...machine.orreryCommand, 'image', 'load', 'in-docker'];
    expect((await machine.run(command)).stderr).toContain('docker: not installed\n  podman: not installed');
  });

  it("says what to do without access to Docker's socket [long]", async () => {
    await machine.shell('chown nobody:nogroup /run/docker.sock');
    const restricted = ['setpriv', '--bounding-set=-dac_override', ...machine.orreryCommand];
    const { stderr } = await machine.run([...restricted, 'image', 'load', '--from', 'docker', 'in-docker']);
    expect(stderr).toContain('docker: permission denied; use sudo, or join the docker group');
  });

  it.each([
    [['a;touch b'], 'is neither a file nor a valid image name'],
    [[`in-docker@sha256:${'0'.repeat(64)}`], 'would be saved without a name'],
    [['absent.tar'], 'absent.tar is not an image archive'],
    [['--from', 'rkt', 'in-docker'], '--from must be'],
  ])('rejects %j', async (args, message) => {
    expect((await load(...args)).stderr).toContain(message);
  });
});
