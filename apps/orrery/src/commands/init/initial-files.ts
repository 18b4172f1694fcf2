import { specHeader } from '@orrery/cluster/basics';
import { specSchema } from '../config/spec-schema.ts';
import { projectFile } from './project-config.driver.ts';

export const schemaFile = 'orrery.schema.json';

const spec = `# yaml-language-server: $schema=${schemaFile}
# In this directory, orrery up starts a new cluster from this file. Flags override it.
apiVersion: ${specHeader.apiVersion}
kind: Cluster

# Each flag of orrery up has a field. For example:
# nodes: 3
# port: 0                     # any free port, in place of 6443
# containers: simulated       # runc: real containers
# processes: true             # each service in its own process; needs nats-server
# kubernetesVersion: "1.35"   # default: 1.38

# Each of these lines switches off one default:
# runStrict: false            # a simulated Job or Helm test passes although it did not run
# hostPaths: host             # real containers' hostPath volumes are this host's files
# nodeProcesses: separate     # with processes, each simulated node has processes of its own
# restartUnresponsive: "off"  # with processes, one that hangs is not restarted
# controlApi: false           # no adjustable clock, and no snapshots
# podTraffic: routed          # with nodeIps, pod traffic within a subnet is not tunneled
# serverPorts: random         # with nodeIps, cluster DNS and Ingress listen on ephemeral ports
# announceWithoutQuorum: false # with loadBalancerCidr, its addresses vanish without a quorum
`;

/** The files of `orrery init`, by name. */
export function initialFiles() {
  return { [projectFile]: spec, [schemaFile]: `${JSON.stringify(specSchema(), undefined, 2)}\n` };
}
