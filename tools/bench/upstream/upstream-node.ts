import { spawnSync } from 'node:child_process';
import { mkdirSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { buildImage, busyboxFiles } from '@orrery/container-runtime';
import { runProgram, Server } from '../cluster/child-process.ts';

const pauseImage = 'orrery.local/pause:1';

/** For a mount namespace of the node's own. The kernel parameters that the kubelet sets become plain files. */
export const nodeMounts = `for folder in /run /var/lib /var/log; do mount -t tmpfs none $folder; done
for folder in /proc/sys/vm /proc/sys/kernel; do mount -o bind,ro $folder $folder; done
for name in vm/overcommit_memory kernel/panic kernel/panic_on_oops; do copy=$(mktemp -p /run); echo 0 >$copy; mount --bind $copy /proc/sys/$name; done`;

/** They run in the directory of `writeNodeFiles`. */
export const nodeCommands = {
  'container-runtime': 'containerd --config containerd.toml',
  importImages: 'for archive in images/*.tar; do ctr -n k8s.io images import "$archive"; done',
  kubelet: 'kubelet --config kubelet.json --kubeconfig kubeconfig --hostname-override node-1 --root-dir "$PWD/kubelet"',
};

/** Runs in namespaces of its own: all processes and mounts go with it. */
const script = `cd "$0"
${nodeMounts}
${nodeCommands['container-runtime']} &
${nodeCommands.importImages}
${nodeCommands.kubelet} & wait $!`;

export function missingNodePrograms(): string[] {
  return ['kubelet', 'containerd', 'ctr'].filter((program) => spawnSync(program, ['--version']).error);
}

/** Upstream's kubelet on containerd as `node-1` of the cluster in `folder`, which has none of a node's services. */
export async function startUpstreamNode(folder: string): Promise<AsyncDisposable> {
  await writeNodeFiles(folder);
  const node = new Server('unshare', ['--pid', '--kill-child', '--mount-proc', 'sh', '-ec', script, folder]).silence();
  return {
    async [Symbol.asyncDispose]() {
      node.child.kill('SIGKILL');
      await node[Symbol.asyncDispose]();
      await runProgram('sh', ['-c', 'sleep 2; cd /sys/fs/cgroup; rmdir */k8s.io/*/ */k8s.io k8s.io/*/ k8s.io; true']);
    },
  };
}

/** `kubeletSettings` are fields of a KubeletConfiguration. */
export async function writeNodeFiles(folder: string, kubeletSettings: object = {}): Promise<void> {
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
  const plugins = [
    { type: 'ptp', ipam: { type: 'host-local', subnet: '10.244.250.0/24', routes: [{ dst: '0.0.0.0/0' }] } },
  ];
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
    ...kubeletSettings,
  };
  writeFileSync(join(folder, 'kubelet.json'), JSON.stringify(configuration));
}
