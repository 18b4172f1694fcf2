/** @needs containerd, ctr, curl */
import { writeFileSync } from 'node:fs';
import { afterAll, beforeAll, describe, expect, it } from '@jest/globals';
import { buildImage, busyboxFiles } from '@orrery/container-runtime';
import { kubectlPath } from '../support/kubectl-versions.ts';
import { succeeded } from '../support/orrery-command.ts';
import { retried, TestMachine } from '../support/test-machine.ts';

const machine = new TestMachine();
const socket = '/run/containerd/containerd.sock';
const endpoint = ['--container-runtime-endpoint', `unix://${socket}`];
const ctr = 'ctr --namespace k8s.io';

/** Its CNI directory is the default one. */
const startContainerd = `cd; mkdir -p /etc/cni lib; for folder in /run /etc/cni; do mount -t tmpfs tmpfs $folder; done
mount --bind lib /var/lib
cat > containerd.toml <<END
version = 2
disabled_plugins = ["io.containerd.internal.v1.opt"]
[plugins."io.containerd.grpc.v1.cri"]
sandbox_image = "orrery.local/pause:1"
restrict_oom_score_adj = true
cni = { bin_dir = "/usr/lib/cni" }
END
containerd --config containerd.toml > containerd.log 2>&1 &
echo $! > containerd.pid
${retried('ctr version')}`;
const stopContainerd = 'pid=$(cat "$HOME/containerd.pid") && kill $pid && timeout 60 tail --pid=$pid -f /dev/null';

beforeAll(async () => {
  await machine.start();
  await machine.shell(startContainerd);
  const pause = { reference: 'orrery.local/pause:1', files: await busyboxFiles(), entrypoint: ['/bin/sleep', '1d'] };
  writeFileSync(`${machine.data}.tar`, buildImage(pause));
  succeeded(await machine.orrery('image', 'load', `${machine.data}.tar`));
});

afterAll(async () => {
  await machine.orrery('down');
  await machine.run(['sh', '-c', stopContainerd]);
  await machine.remove();
});

describe('orrery up --container-runtime-endpoint [ordered]', () => {
  const addresses = () => machine.shell('ls "$1/nodes/node-1/addresses/orrery" | grep ^10', machine.data);

  it('says at once that no runtime is at a socket [long]', async () => {
    const { exitCode, stderr } = await machine.orrery('up', '--container-runtime-endpoint', '/run/docker.sock');
    expect(exitCode).toBe(1);
    expect(stderr).toContain('/run/docker.sock: there is no such socket; Docker needs cri-dockerd');
  });

  it('serves the example on that runtime, with the images that were loaded before', async () => {
    await machine.up('--timeout', '40s', ...endpoint);
    expect(await machine.kubectl('get', 'nodes', '-o', 'wide')).toMatch(/node-1 +Ready .* containerd:\/\//);
    expect(succeeded(await machine.orrery('status'))).not.toContain('container-runtime');
    await machine.kubectl('apply', '-f', `${import.meta.dirname}/../../k8s-manifests/examples/hello.yaml`);
    await machine.kubectl('scale', 'deploy/hello', '--replicas=1');
    await machine.kubectl('rollout', 'status', 'deploy/hello', '--timeout=60s');
    const address = await machine.kubectl('get', 'service', 'hello', '-o', 'jsonpath={.spec.clusterIP}');
    expect(await machine.fetch(`http://${address}/`)).toMatch(/^Hello from hello-/);
    expect(await machine.kubectl('logs', 'deploy/hello')).toContain('hello:1 listens on port 8080');
  });

  it('passes new images on to the runtime', async () => {
    succeeded(await machine.orrery('image', 'build', 'later:1'));
    expect(await machine.shell(`${ctr} images list --quiet`)).toContain('docker.io/library/later:1');
  });

  it('releases the address of a sandbox that has died [long]', async () => {
    await machine.shell(retried('[ $("$1" get pods -o name | wc -l) = 1 ]'), kubectlPath());
    const before = await addresses();
    await machine.shell(`${ctr} tasks kill --signal KILL $(${ctr} containers list | awk '/pause/ { print $1 }')`);
    await machine.shell(retried('"$1" get pods -o jsonpath={..restartCount} | grep 1'), kubectlPath());
    const after = await machine.kubectl('get', 'pods', '-o', 'jsonpath={..status.podIP}');
    expect(after).not.toBe(before);
    expect(await addresses()).toBe(after);
  });

  it("does not give a second cluster the first one's runtime [long]", async () => {
    const [node = '', program = ''] = machine.orreryCommand;
    const second = [node, program, '--data', `${machine.data} 2`, 'up', '--port', '0', ...endpoint];
    expect((await machine.run(second)).stderr).toContain('has pods of another cluster, such as default/hello-');
  });

  it('leaves no container, mount or CNI configuration after down', async () => {
    succeeded(await machine.orrery('down'));
    const left = `${ctr} containers list --quiet; ls /etc/cni/net.d; grep -F "$HOME/the" /proc/mounts || true`;
    expect(await machine.shell(left)).toBe('');
  });
});
