/** @needs qemu-system-x86_64, depmod, ipvsadm, nft, conntrack, mkfs.ext4, systemctl, curl */
import { afterAll, beforeAll, describe, expect, it, jest } from '@jest/globals';
import { closeInput } from '../../support/test-machine.ts';
import { Guest, guestFolder } from './guest.ts';

/** By the host's clock, for emulation on a busy machine. What hangs in the guest ends earlier, by the guest's clock. */
jest.setTimeout(40 * 60_000);

const guest = new Guest();
const orrery = `node apps/orrery/bin/orrery.js --data ${guestFolder}/$CLUSTER`;
const example = 'k8s-manifests/examples/hello.yaml';

/** Runs scripts with `kubectl` and `orrery` set to the cluster of that name. */
function shellOf(cluster: string) {
  const variables = `export CLUSTER=${cluster} KUBECONFIG=${guestFolder}/${cluster}/kubeconfig`;
  return async (script: string, input?: string) => (await guest.run(`${variables}\n${script}`, input)).trim();
}

/** A pod with a quarter of a CPU and 32 MiB. */
function limitedPod(name: string, script: string): string {
  const resources = { limits: { cpu: '250m', memory: '32Mi' } };
  const containers = [{ name: 'main', image: 'orrery.local/hello:1', command: ['sh', '-c', script], resources }];
  const spec = { nodeName: 'node-1', restartPolicy: 'Never', terminationGracePeriodSeconds: 0, containers };
  return JSON.stringify({ apiVersion: 'v1', kind: 'Pod', metadata: { name }, spec });
}

/** Repeats a command once a second: each run of kubectl takes a good part of one from the cluster. */
function eventually(command: string): string {
  return `turn=0; until ${command}; do [ $((turn += 1)) -lt 60 ] || exit 1; sleep 1; done`;
}

const create = 'kubectl create --validate=false -f - >&2';
const until = (pod: string, phase: string) =>
  eventually(`[ "$(kubectl get pod ${pod} -o jsonpath={.status.phase})" = ${phase} ]`);
const rolledOut = 'kubectl rollout status deployment/hello --timeout=300s || { kubectl get events >&2; exit 1; }';
const limits = `25000 100000 ${32 * 1024 ** 2}`;
const readLimits = 'echo $(cat cpu.max memory.max)';

beforeAll(() => guest.boot());
afterAll(() => guest.remove());

it("runs the distribution's kernel with systemd and cgroup v2 only", async () => {
  expect(await guest.run('cat /proc/version')).toMatch(/Debian|Ubuntu/);
  expect(await guest.run('cat /proc/1/comm')).toBe('systemd\n');
  expect(await guest.run("awk '/cgroup/ { print $2, $3 }' /proc/mounts")).toBe('/sys/fs/cgroup cgroup2\n');
});

describe("the tutorial's session [ordered]", () => {
  const shell = shellOf('first');
  const answer = (version: number) =>
    shell(eventually(`curl -s "http://$(cat ${guestFolder}/ingress)/" | grep hello:${version}`));

  it('starts three nodes with real containers', async () => {
    await shell(`${orrery} up --nodes 3`);
    expect((await shell('kubectl get nodes -o wide')).match(/node-\d +Ready .* orrery:\/\/\d/g)).toHaveLength(3);
  });

  it('rolls the example out, and all three pods answer through the Ingress', async () => {
    await shell(`kubectl apply -f ${example}; ${rolledOut}`);
    expect(await shell('kubectl get deploy,rs,pods,svc,endpointslices -o wide')).toMatch(
      /deployment.apps\/hello +3\/3/,
    );
    await shell(eventually(`kubectl get ingress hello -o jsonpath='{..ip}' | grep . > ${guestFolder}/ingress`));
    await answer(1);
    const answers = await shell(`for turn in $(seq 12); do curl -fsS "http://$(cat ${guestFolder}/ingress)/"; done`);
    expect(new Set(answers.match(/Hello from \S+/g)).size).toBe(3);
  });

  it('reads logs, runs commands and resolves the Service in a pod', async () => {
    expect(await shell('kubectl logs deploy/hello')).toContain('hello:1 listens on port 8080');
    expect(await shell('kubectl exec deploy/hello -- cat /etc/hostname')).toMatch(/^hello-/);
    expect(await shell('kubectl exec deploy/hello -- curl -sS http://hello')).toContain('(hello:1)');
  });

  it('scales, rolls to another image and back, and deletes the example', async () => {
    await shell(`kubectl scale deploy/hello --replicas=5
      kubectl set image deploy/hello web=orrery.local/hello:2; ${rolledOut}`);
    expect(await answer(2)).toContain('(hello:2)');
    await shell(`kubectl rollout undo deploy/hello; ${rolledOut}`);
    expect(await answer(1)).toContain('(hello:1)');
    await shell(`kubectl delete -f ${example}; ${eventually('[ -z "$(kubectl get pods -o name)" ]')}`);
  });

  it('enforces CPU and memory limits, also after systemd has reloaded', async () => {
    await shell(
      `${create}; ${until('busy', 'Running')}; systemctl daemon-reload`,
      limitedPod('busy', 'timeout 1 yes > /dev/null; sleep 600'),
    );
    const podCgroup =
      "cd /sys/fs/cgroup/orrery/node-1/kubepods/pod$(kubectl get pod busy -o jsonpath='{.metadata.uid}')";
    expect(await shell(`${podCgroup}; ${readLimits}; cd */; ${readLimits}`)).toBe(`${limits}\n${limits}`);
    await shell(`${podCgroup}; ${eventually("grep -q '^nr_throttled [1-9]' cpu.stat */cpu.stat")}`);
    const { pods } = JSON.parse(await shell('kubectl get --raw /api/v1/nodes/node-1/proxy/stats/summary'));
    expect(pods[0].containers[0].cpu.usageCoreNanoSeconds).toBeGreaterThan(0);
    expect(pods[0].containers[0].memory.workingSetBytes).toBeGreaterThan(0);
    const metrics = await shell('kubectl get --raw /api/v1/nodes/node-1/proxy/metrics/cadvisor');
    expect(metrics).toMatch(/^container_cpu_cfs_periods_total\{.*pod="busy".*\} [1-9]/m);
    await shell('kubectl delete pod busy');
  });

  it('delays the packets of a pod, and adds to its memory, while a fault lasts', async () => {
    await shell(`${create}; ${until('target', 'Running')}`, limitedPod('target', 'exec httpd -f -p 8080'));
    const during = (fault: string, script: string) =>
      shell(`${orrery} chaos inject ${fault} pod=target duration=10m > ${guestFolder}/fault & pid=$!
        ${eventually(`grep -q begins ${guestFolder}/fault`)}; ${script}; kill -TERM $pid; wait $pid; rm ${guestFolder}/fault`);
    const connect =
      "curl -so /dev/null -w %{time_connect} $(kubectl get pod target -o jsonpath='{.status.podIP}'):8080";
    await shell(connect);
    expect(Number(await during('delay delay=700ms', connect))).toBeGreaterThan(0.7);
    expect(Number(await shell(connect))).toBeLessThan(0.7);
    const used =
      "$(cat /sys/fs/cgroup/orrery/node-1/kubepods/pod$(kubectl get pod target -o jsonpath='{.metadata.uid}')/memory.current)";
    await during('memory megabytes=16', eventually(`[ ${used} -gt 16000000 ]`));
    expect(Number(await shell(`echo ${used}; kubectl delete pod target >&2`))).toBeLessThan(16_000_000);
  });

  it('kills the whole container when one of its processes runs out of memory', async () => {
    const hungry = limitedPod('hungry', 'dd if=/dev/zero of=/dev/null bs=64M count=1; sleep 600');
    await shell(`${create}; ${until('hungry', 'Failed')}`, hungry);
    const state = await shell("kubectl get pod hungry -o jsonpath='{.status.containerStatuses[0].state.terminated}'");
    expect(JSON.parse(state)).toMatchObject({ reason: 'OOMKilled', exitCode: 137 });
  });

  it('leaves no cgroup, mount, device or rule after down, and no filter on other bridges', async () => {
    await shell(`${orrery} down`);
    const left = `ls /sys/fs/cgroup; cat /proc/mounts; ip link; iptables-save`;
    expect(await shell(`{ ${left}; } | grep -iE 'orrery|kube|guest/first' || true`)).toBe('');
    expect(await shell('cat /proc/sys/net/bridge/bridge-nf-call-*')).toBe('0\n0\n0');
  });
});

describe('one node in ipvs mode, in the cgroup namespace of a privileged container [ordered]', () => {
  const shell = shellOf('nested');
  const pidFile = `${guestFolder}/container.pid`;
  const mountCgroups = 'umount /sys/fs/cgroup; mount -t cgroup2 none /sys/fs/cgroup';
  /** Delegated, as Docker's containers are: systemd takes controllers away from a cgroup that it does not know. */
  const startContainer = `systemd-run --quiet --property=Delegate=yes --property=DefaultDependencies=no \\
      unshare --cgroup --mount sh -ec '${mountCgroups}; cut -d " " -f 4 /proc/self/stat > ${pidFile}; exec sleep infinity'
    ${eventually(`[ -s ${pidFile} ]`)}`;
  /** As `docker exec` does it: in the cgroup where the container's first process is now. */
  const contained = (command: string) => `read pid < ${pidFile}
    echo $$ > /sys/fs/cgroup$(cut -d: -f3 /proc/$pid/cgroup)/cgroup.procs
    exec nsenter --target $pid --cgroup --mount --wd="$PWD" ${command}`;

  it('is told by doctor when the cpu controller was not delegated', async () => {
    const doctor = `mkdir -p /sys/fs/cgroup/outer/inner; echo $$ > /sys/fs/cgroup/outer/inner/cgroup.procs
      unshare --cgroup --mount sh -ec '${mountCgroups}; ${orrery} doctor' || true`;
    expect(await shell(doctor)).toContain('cgroup controllers are missing: cpu, memory, pids');
  });

  it('runs pods with limits, which reach a Service and cluster DNS through a closed firewall', async () => {
    await shell(`${closeInput}; ${startContainer}`);
    await shell(contained(`${orrery} up --containers runc --proxy-mode ipvs`));
    const pod = limitedPod('client', 'sleep 600');
    await shell(`${create}; kubectl apply -f ${example}; ${rolledOut}; ${until('client', 'Running')}`, pod);
    expect(await shell(`kubectl exec client -- sh -c 'cd /sys/fs/cgroup; ${readLimits}'`)).toBe(limits);
    expect(await shell(eventually('kubectl exec client -- curl -sS -m 5 http://hello'))).toContain('(hello:1)');
    expect(await shell('ipvsadm --save -n | grep -c :8080')).toBe('3');
  });

  it('leaves no virtual server after down', async () => {
    await shell(contained(`${orrery} down`));
    expect(await shell("ipvsadm --save -n; ip link | grep -E 'kube|orrery' || true")).toBe('');
  });
});

describe('a rootless cluster with delegated cgroups [needs slirp4netns, newuidmap] [ordered]', () => {
  const home = `${guestFolder}/rootless`;
  const shell = shellOf('rootless/data');
  const asUser = `setpriv --reuid=1500 --regid=1500 --clear-groups env HOME=${home} TMPDIR=${home} XDG_RUNTIME_DIR=/run/user/1500`;
  /** The guest has no logind, so this starts the user's systemd as a login would. A process may leave its cgroup only within the user's tree. */
  const logIn = `useradd --uid 1500 --home-dir ${home} --create-home tester
    install -d -o tester -m 700 /run/user/1500
    rm /lib/systemd/system/user@.service
    systemd-run --quiet --unit=user@1500.service --slice=user-1500.slice --uid=tester --setenv=XDG_RUNTIME_DIR=/run/user/1500 \\
      --property=Type=notify --property='Delegate=cpu memory pids' --property=DefaultDependencies=no /lib/systemd/systemd --user`;
  const inSession = `session=/sys/fs/cgroup/user.slice/user-1500.slice/user@1500.service/init.scope; echo $$ > $session/cgroup.procs; ${asUser}`;

  it('starts without a warning once the commands of doctor have run', async () => {
    await shell(logIn);
    const { rootless } = JSON.parse(await shell(`${asUser} ${orrery} doctor --json`));
    for (const { fix } of rootless) if (fix) await shell(`sudo() { "$@"; }; ${fix}`);
    expect(await shell(`${inSession} ${orrery} up --containers runc --bus memory 2>&1`)).not.toContain('not enforced');
  });

  it('enforces limits, and serves kubectl top', async () => {
    await shell(`${create}; ${until('busy', 'Running')}`, limitedPod('busy', 'timeout 1 yes > /dev/null; sleep 600'));
    expect(await shell(`kubectl exec busy -- sh -c 'cd /sys/fs/cgroup; ${readLimits}'`)).toBe(limits);
    await shell(eventually("kubectl exec busy -- grep '^nr_throttled [1-9]' /sys/fs/cgroup/cpu.stat"));
    expect(await shell(eventually('kubectl top pod busy'))).toMatch(/^busy +\d+m +\d+Mi/m);
    expect(await shell('kubectl get podmetrics busy -o jsonpath={..usage.memory}')).toMatch(/^[1-9]/);
  });

  it('reports an OOM kill', async () => {
    await shell(
      `${create}; ${until('hungry', 'Failed')}`,
      limitedPod('hungry', 'dd if=/dev/zero of=/dev/null bs=64M count=1; sleep 600'),
    );
    expect(await shell('kubectl get pod hungry -o jsonpath={..terminated.reason}')).toBe('OOMKilled');
  });

  it('leaves no cgroup after down', async () => {
    const left = 'find /sys/fs/cgroup/user.slice -name kubepods';
    expect(await shell(left)).not.toBe('');
    await shell(`${asUser} ${orrery} down; ${eventually(`[ -z "$(${left})" ]`)}`);
  });
});

it("passes kube-proxy's packet test in ipvs mode", async () => {
  const report = `${guestFolder}/packets.json`;
  // The Jest that runs this file has bundled the product already.
  await guest.run(`modprobe br_netfilter
    ORRERY_TEST_BUNDLED=1 ORRERY_TEST_LONG=1 node --experimental-vm-modules node_modules/jest/bin/jest.js --runInBand \\
      --testTimeout=120000 --json --outputFile=${report} --testNamePattern='^ipvs over' apps/kube-proxy/src/modes/packets`);
  const [{ assertionResults }] = JSON.parse(await guest.run(`cat ${report}`)).testResults;
  const passed = assertionResults.filter(({ status }: { status: string }) => status === 'passed');
  const blocks = new Set(passed.map(({ ancestorTitles }: { ancestorTitles: string[] }) => ancestorTitles.join()));
  expect([...blocks]).toEqual(['ipvs over IPv4 [1 of ipvs]', 'ipvs over IPv6 [1 of ipvs]']);
});
