import { type ExecResponse, findExecResponse } from '@orrery/api/simulation';
import type * as cri from '@orrery/proto/cri';
import { type Disk, MemoryDisk } from '@orrery/runtime';
import type { SandboxRecord } from '../../cri-service/records.ts';
import type { ClusterRouting } from '../cluster-routing.ts';
import { PodNetworkView } from '../pod-network-view.ts';
import { SimulatedFiles } from '../simulated-files.ts';
import { SimulatedNetwork } from '../simulated-network.ts';
import { type Outcome, type Role, runCommand } from './run-command.ts';
import type { ShellWorld } from './shell-world.ts';

/** A command that has slept for so long is `waiting`. */
const sleptMax = 600_000;

const mount = (containerPath: string, plugin: string) =>
  ({ containerPath, hostPath: `/node/pod/kubernetes.io~${plugin}/v`, readonly: false }) as cri.Mount;

/** One container with a ConfigMap at /config, an emptyDir at /temp and a PVC at /data. */
export function testShell(
  options: { disk?: Disk; network?: PodNetworkView; responses?: readonly ExecResponse[] } = {},
) {
  const { disk = new MemoryDisk() } = options;
  const sandbox = { ips: ['10.244.0.9'], config: { hostname: 'client', dnsConfig: { servers: ['10.96.0.10'] } } };
  const mounts = [mount('/config', 'configmap'), mount('/temp', 'empty-dir'), mount('/data', 'csi')];
  const pod = { name: 'client', hostname: 'client', namespace: 'shop', ip: '10.244.0.9' };
  const world: ShellWorld = {
    env: { WHO: 'you', POD: 'db-12' },
    hostname: 'client',
    workingDir: '/',
    files: new SimulatedFiles(
      { mounts },
      sandbox as unknown as SandboxRecord,
      { disk, folder: '/node' },
      { hasUnknownWrites: false },
    ),
    network: options.network ?? new PodNetworkView({ network: new SimulatedNetwork() }, pod),
    now: () => 1_798_277_000_000,
    respond: (argv) => findExecResponse(options.responses ?? [], argv),
  };
  return {
    disk,
    configure: (name: string, text: string) =>
      disk.writeFile(`pod/kubernetes.io~configmap/v/${name}`, Buffer.from(text)),
    async run(argv: readonly string[], role: Role, until: AbortSignal = new AbortController().signal) {
      const steps = runCommand(argv, world, role);
      const seen = { stdout: '', stderr: '', slept: 0 };
      const result = (outcome: Outcome | 'forever' | 'waiting') => ({ outcome, ...seen });
      while (seen.slept < sleptMax) {
        const { done, value } = await steps.next();
        if (done) return result(value);
        if (value.do === 'print') seen[value.to] += new TextDecoder().decode(value.bytes);
        if (value.do === 'await') await value.work({ input: undefined, until });
        if (value.do !== 'sleep') continue;
        if (value.duration === 'forever') return result('forever');
        seen.slept += value.duration;
      }
      return result('waiting');
    },
  };
}

interface TestService {
  /** Absent: headless. */
  readonly clusterIp?: string;
  readonly pod?: string;
  /** The pod's port for one of the Service's, where it is an endpoint. */
  targetPort?(port: number): number | undefined;
}

/** Routes by a table of Services in the namespace `shop`. Port 666 is closed by a policy. */
export function tableRouting(services: Readonly<Record<string, TestService>>): ClusterRouting {
  const named = (host: string) => services[host.replace('.shop.svc.cluster.local', '')];
  return {
    synced: async () => {},
    lookUp: (_, host) =>
      /\.(org|\d+)$/.test(host)
        ? 'foreign'
        : [named(host)?.clusterIp ?? named(host)?.pod ?? []].flat().map((ip) => ({ ip })),
    route(_, target) {
      const service = Object.values(services).find(({ clusterIp }) => clusterIp === target.ip);
      const [ip, port] = [service?.pod, service?.targetPort?.(target.port)];
      return service && { endpoints: ip && port ? [{ ...target, ip, port }] : [], isComplete: ip !== undefined };
    },
    members: (_, host) => [named(host)?.pod ?? []].flat(),
    allows: (_, { port }) => port !== 666,
    isSimulatedNode: async () => true,
  };
}
