import { spawnSync } from 'node:child_process';
import { mkdirSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { buildImage, busyboxFiles } from '@orrery/container-runtime';
import { runProgram, Server } from '../cluster/child-process.ts';

const pauseImage = 'orrery.local/pause:1';

/** Runs in namespaces of its own: all processes and mounts go with it, and the kernel parameters that the kubelet sets are plain files. */
const script = `cd "$0"
for folder in /run /var/lib /var/log; do mount -t tmpfs none $folder; done
for folder in /proc/sys/vm /proc/sys/kernel; do mount -o bind,ro $folder $folder; done
for name in vm/overcommit_memory kernel/panic kernel/panic_on_oops; do copy=$(mktemp -p /run); echo 0 >$copy; mount --bind $copy /proc/sys/$name; done
containerd --config containerd.toml &
for archive in images/*.tar; do ctr -n k8s.io images import "$archive"; done
kubelet --config kubelet.json --kubeconfig kubeconfig --hostname-override node-1 --root-dir "$0/kubelet" & wait $!`;

export function missingNodePrograms(): string[] {
  return ['kubelet', 'containerd', 'ctr'].filter((program) => spawnSync(program, ['--version']).error);
}

/** Upstream's kubelet on containerd as `node-1` of the cluster in `folder`, which has none of a node's services. */
export async function startUpstreamNode(folder: string): Promise<AsyncDisposable> {
  writeFileSync(
    join(folder, 'images/pause.tar'),
    buildImage({ reference: pauseImage, files: await busyboxFiles(), command: ['sleep', '86400'] }),
  );
  writeFileSync(
    join(folder, 'containerd.toml'),
    `version = 2
root = "${folder}/containerd"
disabled_plugins = ["io.containerd.internal.v1.opt"]
[plugins."io.containerd.grpc.v1.cri"]
sandbox_image = "${pauseImage}"
restrict_oom_score_adj = true
cni = { bin_dir = "/usr/lib/cni", conf_dir = "${folder}/cni" }`,
  );
  const plugins = [{ type: 'ptp', ipam: { type: 'host-local', subnet: '10.244.250.0/24' } }];
  mkdirSync(join(folder, 'cni'));
  writeFileSync(join(folder, 'cni/pods.conflist'), JSON.stringify({ cniVersion: '1.0.0', name: 'pods', plugins }));
  const configuration = {
    apiVersion: 'kubelet.config.k8s.io/v1beta1',
    kind: 'KubeletConfiguration',
    enableServer: false,
    healthzPort: 0,
    failSwapOn: false,
    failCgroupV1: false,
    makeIPTablesUtilChains: false,
    // It would otherwise take /kubepods for its own. This spares it work that ours does.
    cgroupsPerQOS: false,
    enforceNodeAllocatable: [],
  };
  writeFileSync(join(folder, 'kubelet.json'), JSON.stringify(configuration));
  const node = new Server('unshare', ['--pid', '--kill-child', '--mount-proc', 'sh', '-ec', script, folder]).silence();
  return {
    async [Symbol.asyncDispose]() {
      node.child.kill('SIGKILL');
      await node[Symbol.asyncDispose]();
      await runProgram('sh', ['-c', 'sleep 2; cd /sys/fs/cgroup; rmdir */k8s.io/*/ */k8s.io k8s.io/*/ k8s.io; true']);
    },
  };
}
