/** @needs qemu-system-x86_64, depmod, systemctl, apparmor_parser, docker, dockerd, socat, tini, ipvsadm, nft, conntrack, setfattr, mkfs.ext4, curl */
import { afterAll, beforeAll, describe, expect, it, jest } from '@jest/globals';
import { Guest, guestFolder } from '../node/qemu/guest.ts';
import { driverImage, privilegeFlags } from './docker-engine.ts';
import { importArguments } from './driver-image.ts';
import { pod } from './standalone-container.ts';

/** By the host's clock, for emulation on a busy machine. What hangs in the guest ends earlier, by the guest's clock. */
jest.setTimeout(40 * 60_000);

const guest = new Guest();
const data = `${guestFolder}/cluster`;
const orrery = `node apps/orrery/bin/orrery.js --data ${data}`;

const quoted = (words: readonly string[]) => words.map((word) => `'${word}'`).join(' ');
const shell = async (script: string, input?: string) =>
  (await guest.run(`export KUBECONFIG=${data}/kubeconfig\n${script}`, input)).trim();

function eventually(command: string): string {
  return `turn=0; until ${command}; do [ $((turn += 1)) -lt 60 ] || exit 1; sleep 1; done`;
}

/** Runs a pod to its end that allocates this much under a limit of 32 MiB. Returns its terminated state. */
async function allocate(mebibytes: number, securityContext = {}): Promise<object> {
  const name = `allocates-${mebibytes}`;
  const script = `dd if=/dev/zero of=/dev/null bs=${mebibytes}M count=1`;
  const container = { resources: { limits: { memory: '32Mi' } }, securityContext };
  const terminated = `kubectl get pod ${name} -o jsonpath='{.status.containerStatuses[0].state.terminated}' | grep .`;
  const manifest = JSON.stringify(pod(name, script, { restartPolicy: 'Never' }, container));
  const wait = `(${eventually(terminated)}) || { kubectl get events >&2; exit 1; }`;
  return JSON.parse(await shell(`kubectl create --validate=false -f - >&2; ${wait}`, manifest));
}

beforeAll(async () => {
  const image = await importArguments();
  await guest.boot();
  await shell(`cd ${guestFolder}; echo '{ "data-root": "${guestFolder}/docker", "dns": ["192.0.2.2"] }' > daemon.json
    setsid dockerd --config-file daemon.json > docker.log 2>&1 < /dev/null &
    (${eventually('docker version > /dev/null')}) || { tail docker.log >&2; exit 1; }
    docker import ${quoted(image)} ${driverImage}`);
});
afterAll(() => guest.remove());

it('the engine has cgroup v2 under systemd, and AppArmor', async () => {
  const info = await shell("docker info --format '{{.CgroupVersion}} {{.CgroupDriver}} {{.SecurityOptions}}'");
  expect(info).toMatch(/^2 systemd .*name=apparmor/);
});

it("under Docker's AppArmor profile, the container exits and names the option", async () => {
  const flags = privilegeFlags.filter((flag) => !flag.includes('apparmor'));
  expect(await guest.attempt(`docker run --rm ${quoted(flags)} ${driverImage}`)).toMatchObject({
    exitCode: 1,
    stderr: expect.stringContaining('start the container with --security-opt apparmor=unconfined'),
  });
});

describe('orrery up --driver docker [ordered]', () => {
  it('starts, and loads br_netfilter, which newer engines leave out', async () => {
    await shell(`rmmod br_netfilter; ${orrery} up --driver docker --driver-image ${driverImage}`);
    expect(await shell('kubectl get nodes')).toMatch(/node-1 +Ready/);
    expect(await shell('lsmod')).toContain('br_netfilter');
  });

  it('OOM-kills a pod above its memory limit', async () => {
    expect(await allocate(64)).toMatchObject({ reason: 'OOMKilled', exitCode: 137 });
  });

  it('lets a privileged pod within its limit complete', async () => {
    expect(await allocate(16, { privileged: true })).toMatchObject({ reason: 'Completed' });
  });

  it('leaves no container, volume or cgroup after down --remove', async () => {
    await shell(`${orrery} down --remove`);
    expect(await shell('docker ps -aq; docker volume ls -q; find /sys/fs/cgroup -name kubepods')).toBe('');
  });
});

describe("docker run --privileged, in the engine's cgroup namespace [ordered]", () => {
  it('starts', async () => {
    await shell(`docker run -d --name privileged --privileged --cgroupns=host -p 127.0.0.1:6443:6443 ${driverImage}
      (${eventually("docker logs privileged | grep -q 'Orrery is ready'")}) || { docker logs privileged >&2; exit 1; }
      mkdir -p ${data}; docker exec privileged cat .orrery/kubeconfig > ${data}/kubeconfig`);
  });

  it("OOM-kills a pod above its memory limit, within the container's cgroup", async () => {
    expect(await allocate(64)).toMatchObject({ reason: 'OOMKilled', exitCode: 137 });
    expect(await shell('find /sys/fs/cgroup -name kubepods')).toMatch(/^\S+\/docker-\w+\.scope\/\S*kubepods$/);
  });

  it('exits with 0 on SIGTERM', async () => {
    expect(await shell('docker stop --time 60 privileged >&2; docker wait privileged')).toBe('0');
  });
});
