/** @needs docker, dockerd, socat, tini, ipvsadm, nft, conntrack, setfattr, mkfs.ext4, curl */
import { afterAll, beforeAll, describe, expect, it } from '@jest/globals';
import { DockerEngine, privilegeFlags } from './docker-engine.ts';
import { pod, podWithVolume, StandaloneContainer } from './standalone-container.ts';

const engine = new DockerEngine();

/** A slow start says on standard error what it waits for. */
const withoutProgress = (output: string) => output.replace(/^orrery: waiting for .*\n/gm, '');

beforeAll(async () => {
  await engine.start();
  await engine.loadDriverImage();
}, 400_000);
afterAll(() => engine.remove());

it.each([
  ['--cap-add=SYS_ADMIN', '--cap-add SYS_ADMIN'],
  ['--security-opt=seccomp=unconfined', '--security-opt seccomp=unconfined'],
])('without %s, the container exits and names it', async (flag, cure) => {
  const container = new StandaloneContainer(engine, `without-${flag.split('=')[1]}`);
  const output = await container.run({ dockerFlags: privilegeFlags.filter((other) => other !== flag) });
  expect(output).toMatch(new RegExp(`^orrery: .*; start the container with ${cure}, or with --privileged$`));
});

describe('the image under docker run, on a user-defined network [ordered]', () => {
  const container = new StandaloneContainer(engine, 'cluster');

  it('prints only the ready line', async () => {
    await engine.docker('network', 'create', 'tests');
    const dockerFlags = [...privilegeFlags, '--network=tests', '--network-alias=database.example'];
    expect(withoutProgress(await container.run({ dockerFlags }))).toBe('Orrery is ready');
  });

  it('runs a privileged pod, and one with a block volume', async () => {
    await container.apply(
      pod('privileged', 'sleep 3600', { dnsPolicy: 'Default' }, { securityContext: { privileged: true } }),
      ...podWithVolume('block', { volumeMode: 'Block' }),
    );
    await container.wait('condition=Ready', ['privileged', 'block']);
    await container.inPod('privileged', 'mount -t tmpfs tmpfs /tmp');
    await container.inPod('block', 'echo kept > /data; sync');
  });

  it("resolves the network's names in a pod without cluster DNS", async () => {
    const address = await container.shell('hostname -i');
    expect(await container.inPod('privileged', 'nslookup -type=a database.example.')).toContain(`Address: ${address}`);
  });

  it('exits with 0 on SIGTERM, and has its data at the next start', async () => {
    await engine.docker('stop', '--time=60', container.name);
    expect(await engine.docker('wait', container.name)).toBe('0');
    expect(withoutProgress(await container.startAgain())).toBe('Orrery is ready');
    await container.wait('jsonpath={.status.containerStatuses[0].restartCount}=1', ['block']);
    await container.wait('condition=Ready', ['block']);
    expect(await container.inPod('block', 'head -c4 /data')).toBe('kept');
  });

  // Loop devices belong to the kernel, and would outlast a killed engine.
  afterAll(() => engine.docker('stop', '--time=60', container.name));
});
