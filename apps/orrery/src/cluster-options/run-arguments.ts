import { controlArguments } from './control-options.ts';
import { recorderArguments } from './history-options.ts';
import { hostArguments } from './host-options.ts';
import { logArguments } from './log-options.ts';
import { releaseArguments } from './release-options.ts';
import { nodesMax, type UpOptions } from './up-options.ts';

/** An imported cluster has its own list of nodes, which may be empty or longer than `--nodes` allows. */
export function nodesFlagOf({ nodes, imported }: Pick<UpOptions, 'nodes' | 'imported'>): number {
  return imported ? Math.min(Math.max(nodes, 1), nodesMax) : nodes;
}

/** The flags with which `orrery run` has these options. */
export function argumentsOf(options: UpOptions): string[] {
  return [
    ...['--bus', options.bus],
    ...(options.natsUrl === undefined ? [] : [`--nats-url=${options.natsUrl}`]),
    ...['--containers', options.containers],
    ...(options.simulatedBackends === undefined ? [] : ['--simulated-backends', options.simulatedBackends]),
    ...(options.runStrict ? ['--run-strict'] : []),
    ...['--nodes', String(nodesFlagOf(options))],
    ...(options.nodeNames === undefined ? [] : [`--node-names=${options.nodeNames.join()}`]),
    ...(options.storage === undefined
      ? ['--storage-replicas', String(options.storageReplicas)]
      : ['--storage', options.storage]),
    ...(options.etcdPort === undefined ? [] : ['--etcd-port', String(options.etcdPort)]),
    ...releaseArguments(options),
    ...hostArguments(options),
    ...controlArguments(options),
    ...recorderArguments(options.recorder),
    ...logArguments(options.logs),
    ...['--port', String(options.port)],
    ...(options.controllerManagerPort === undefined
      ? []
      : ['--controller-manager-port', String(options.controllerManagerPort)]),
    ...(options.dashboardPort === undefined ? [] : ['--dashboard-port', String(options.dashboardPort)]),
    ...(options.schedulerPort === undefined ? [] : ['--scheduler-port', String(options.schedulerPort)]),
    ...(options.controllers === undefined ? [] : [`--controllers=${options.controllers.join()}`]),
    ...(options.terminatedPodGcThreshold === undefined
      ? []
      : [`--terminated-pod-gc-threshold=${options.terminatedPodGcThreshold}`]),
    ...(options.topology === undefined ? [] : ['--topology', options.topology]),
    ...(options.processes ? ['--processes'] : []),
    ...(options.nodeProcesses === undefined ? [] : ['--node-processes', options.nodeProcesses]),
    ...(options.nodeIps === undefined ? [] : [`--node-ip=${options.nodeIps.join()}`]),
    ...(options.cni === undefined ? [] : ['--cni', options.cni]),
    ...(options.dualStack ? ['--dual-stack'] : []),
    ...(options.proxyMode === undefined ? [] : ['--proxy-mode', options.proxyMode]),
    ...(options.runtimeSocket === undefined ? [] : [`--container-runtime-endpoint=${options.runtimeSocket}`]),
    ...(options.kubeletConfig === undefined ? [] : [`--kubelet-config=${options.kubeletConfig}`]),
    ...(options.userServices ?? []).map((file) => `--service=${file}`),
    ...(options.without === undefined ? [] : [`--without=${options.without.join()}`]),
    ...(options.cloudProvider === undefined ? [] : ['--cloud-provider', options.cloudProvider]),
    ...['--cluster-dns', (options.clusterDns ?? []).join()],
    ...['--runtime-config', (options.runtimeConfig ?? []).join()],
    ...['--enable-admission-plugins', (options.admission?.enable ?? []).join()],
    ...['--disable-admission-plugins', (options.admission?.disable ?? []).join()],
    ...Object.entries(options.apiFiles ?? {}).flatMap(([flag, file]) => [`--${flag}`, file]),
    ...(options.auditPolicy === undefined ? [] : ['--audit-policy', options.auditPolicy]),
    ...(options.otlpEndpoint === undefined ? [] : [`--otlp-endpoint=${options.otlpEndpoint}`]),
    ...(options.schedulerConfig === undefined ? [] : ['--scheduler-config', options.schedulerConfig]),
    ...(options.schedulerPlugins ?? []).flatMap((plugin) => ['--scheduler-plugin', plugin]),
  ];
}
