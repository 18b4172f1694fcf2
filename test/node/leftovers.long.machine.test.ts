import { afterAll, beforeAll, expect, it } from '@jest/globals';
import { SeededRandom } from '@orrery/runtime';
import { retried, TestMachine } from '../support/test-machine.ts';

const podCount = Number(process.env.ORRERY_TEST_PODS ?? 500);
const seed = Number(process.env.ORRERY_TEST_SEED ?? 1);
const podsAtOnce = 20;

const machine = new TestMachine();
const random = new SeededRandom(seed);
const uids: string[] = [];

const kinds: readonly object[] = [
  {},
  { shareProcessNamespace: true },
  { hostUsers: false },
  { hostNetwork: true },
  { initContainers: [{ name: 'first', image: 'orrery.local/hello:1', command: ['true'] }] },
];

/** Each start of its container adds a line to one file of the machine. */
function pod(index: number): object {
  const name = `pod-${index}`;
  const volumes = [
    { name: 'starts', hostPath: { path: `${machine.data}/starts`, type: 'FileOrCreate' } },
    { name: 'memory', emptyDir: { medium: 'Memory', sizeLimit: '1Mi' } },
  ];
  const main = {
    name: 'main',
    image: 'orrery.local/hello:1',
    command: ['sh', '-c', `trap exit TERM; echo ${name} | tee -a /starts; sleep 1000 & wait`],
    volumeMounts: volumes.map((volume) => ({ name: volume.name, mountPath: `/${volume.name}` })),
  };
  const spec = {
    containers: [main],
    volumes,
    terminationGracePeriodSeconds: 2,
    ...kinds[random.integer(kinds.length)],
  };
  return { apiVersion: 'v1', kind: 'Pod', metadata: { name }, spec };
}

/** `kill -9` of kubelet, runtime or both, when the number of the node's containers has reached a random mark. The launcher starts them again. */
async function killAmidst(comparison: '-ge' | '-le'): Promise<void> {
  const victims = [['kubelet'], ['container-runtime'], ['kubelet', 'container-runtime']][random.integer(3)] ?? [];
  const reached = `[ $(ls "$1/nodes/node-1/runtime/containers" | wc -l) ${comparison} ${1 + random.integer(podsAtOnce - 1)} ]`;
  await machine.shell(`(${retried(reached)}) || (${retried(reached)})`, machine.data);
  const outcomes = await Promise.all(victims.map((name) => machine.orrery('kill', `${name}-node-1`)));
  expect(outcomes.map(({ stderr }) => stderr).join('')).toBe('');
}

/** Prints what is left of pods; `pods/memory` is the node's own. A namespace lives only through a mount or a process, and shows in its network device. */
const leftovers = `left() {
  grep -F "$HOME" /proc/mounts | grep -v '/pods/memory '
  ip -brief link show type veth
  ps -eo args | grep "$HOME/[t]he data/nodes"
  find /sys/fs/cgroup -type d -name '*pod*' | grep -F "$2"
  find "$1/nodes" "$1/services" | grep -F "$2"
  find "$1/nodes" "$1/services" -name '10.244.*' -o -name 'new-*'
  find "$1"/nodes/node-1/runtime/{containers,sandboxes,cni,runc} "$1"/services/container-runtime-node-1/*/ -mindepth 1 -maxdepth 1
} 2>/dev/null
set +e; for patience in 1 2; do (${retried('[ -z "$(left "$@")" ] || { sleep 1; false; }')}) && exit; done; left "$@"; true`;

beforeAll(async () => {
  await machine.start();
  await machine.up(
    '--processes',
    '--host-paths=host',
    '--without',
    'dns,cloud-controller-manager,ingress-controller,metrics-server,kube-proxy',
  );
}, 180_000);
afterAll(() => machine.remove(), 180_000);

it(
  `leaves nothing of ${podCount} pods whose kubelet and runtime are killed, and starts none twice (seed ${seed})`,
  async () => {
    const layers = new Set<string>();
    for (let first = 0; first < podCount; first += podsAtOnce) {
      const pods = Array.from({ length: podsAtOnce }, (_, at) => pod(first + at));
      await Promise.all([machine.apply(...pods), killAmidst('-ge')]);
      uids.push(...(await machine.kubectl('get', 'pods', '-o', 'jsonpath={.items[*].metadata.uid}')).split(' '));
      // Every third round is deleted while it still starts.
      if ((first / podsAtOnce) % 3 !== 1)
        await machine.kubectl('wait', '--for=condition=Ready', 'pods', '--all', '--timeout=110s');
      const how = random.integer(3) === 0 ? ['--force', '--grace-period=0'] : [];
      await Promise.all([machine.kubectl('delete', 'pods', '--all', '--wait=false', ...how), killAmidst('-le')]);
      expect(await machine.shell(leftovers, machine.data, uids.join('\n'))).toBe('');
      await machine.kubectl('delete', 'pods', '--all');
      layers.add(await machine.shell('ls "$1/nodes/node-1/runtime/images/layers"', machine.data));
    }
    const starts = (await machine.shell('cat "$1/starts"', machine.data)).split('\n');
    expect(starts.length).toBeGreaterThanOrEqual(podCount / 2);
    expect(starts).toEqual([...new Set(starts)]);
    expect(layers.size).toBe(1);
  },
  300_000 + podCount * 4000,
);
