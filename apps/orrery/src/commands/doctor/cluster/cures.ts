import { type ChosenPorts, firewalldRules, firewallRules } from '../../../host/firewall-rules.ts';
import type { ResolvedOptions } from '../../../options/up-options.ts';
import type { Cause, CheckResult } from './check-result.ts';
import { testImage } from './test-objects.ts';

/** What the commands of a cure name. */
export interface ClusterAddresses {
  readonly podCidr: string;
  /** Of all nodes. */
  readonly nodeIps: readonly string[];
  /** As the launcher runs them, with their defaults. */
  readonly options?: ResolvedOptions | undefined;
}

/** A likely cause, with fixes that are alternatives. */
export interface Cure {
  readonly cause: Cause;
  readonly explanation: string;
  readonly fixes: readonly Fix[];
}

interface Fix {
  readonly text: string;
  /** For a shell, as root. */
  readonly command?: string;
}

/** One for each cause among the failures. */
export function curesFor(results: readonly CheckResult[], addresses: ClusterAddresses): Cure[] {
  const failures = results.filter((result) => result.state === 'failed');
  const sizes = failures.flatMap(({ passingBytes }) => passingBytes ?? []);
  const table = cureTable(addresses, sizes.length > 0 ? `${Math.min(...sizes)}` : 'BYTES');
  return [...new Set(failures.map(({ cause }) => cause))].map((cause) => ({ cause, ...table[cause] }));
}

const status = { text: 'see which service is unhealthy', command: 'orrery status' };
const restart = 'orrery down, and the orrery up or orrery join that started it';

function cureTable(addresses: ClusterAddresses, mtu: string): Record<Cause, Omit<Cure, 'cause'>> {
  const firewall = firewallFixes(addresses);
  const { podCidr, nodeIps, options } = addresses;
  const ports = portsOf(options);
  const firewalldFix = ports.servers ? firewallRules(podCidr, nodeIps, ports).firewalld : firewalldRules(ports);
  return {
    'objects-rejected': {
      explanation: 'The API server is unavailable, or admission rejects the test objects.',
      fixes: [status, { text: 'exempt namespaces with the label orrery.dev/doctor from the webhook or policy' }],
    },
    'pod-not-running': {
      explanation: `The node cannot run a pod of the image ${testImage}.`,
      fixes: [
        { text: "see what is wrong with the node's services", command: 'orrery why' },
        { text: 'test the host itself, there', command: 'orrery doctor --probe' },
        { text: `if the image is missing, restart the host's node with ${restart}` },
      ],
    },
    'no-endpoints': {
      explanation: 'The service that publishes these endpoints is not working.',
      fixes: [status],
    },
    'node-forwarding': {
      explanation:
        "Pod traffic does not pass within one host: a firewall blocks it, or the node's pod network is down.",
      fixes: [
        status,
        { text: 'with firewalld', command: firewalldFix },
        { text: 'otherwise, look for the rule that drops or rejects it, in iptables-save and nft list ruleset' },
      ],
    },
    'forwarding-rejected': {
      explanation: "A host's firewall rejects the pod traffic that it should forward.",
      fixes: firewall,
    },
    'pod-traffic-dropped': {
      explanation:
        "The network between the hosts drops packets with pods' addresses, as cloud networks do, or a firewall drops them.",
      fixes: [
        {
          text: `let the network carry ${addresses.podCidr}: on AWS, turn off each instance's source/destination check`,
        },
        {
          text: 'or tunnel pod traffic through UDP 4789: run this on each server in turn, and then orrery down and orrery join on each worker',
          command: 'orrery down && orrery up --pod-traffic tunneled',
        },
        ...firewall,
      ],
    },
    mtu: {
      explanation:
        "The path between the nodes has a smaller MTU than the hosts' links, and drops larger packets silently.",
      fixes: [
        {
          text: `on each host, lower the MTU of the link with the node's address, also in its network configuration; then run ${restart}`,
          command: `ip link set LINK mtu ${mtu}`,
        },
      ],
    },
    'service-rules': {
      explanation: "The endpoints respond, but their cluster IP does not: the client's node lacks the Service's rules.",
      fixes: [
        { text: "read the log of that node's kube-proxy", command: 'orrery logs kube-proxy' },
        { text: 'if only Services with a pod on the same node fail', command: 'modprobe br_netfilter' },
      ],
    },
    'input-blocked': {
      explanation:
        "A server's firewall, or a security group, blocks the other hosts. Allow the hosts' addresses. A security group can instead open the range of --server-ports, by default 6460-6499, for cluster DNS and Ingress.",
      fixes: firewall,
    },
    'instance-unresponsive': {
      explanation: "The instance serves no node: it is down or frozen, or its host's firewall blocks pods.",
      fixes: [status, { text: 'with firewalld', command: firewalldFix }],
    },
    'namespace-stuck': {
      explanation: 'The namespace could not be deleted. Its pods exit by themselves, and the next run tries again.',
      fixes: [{ text: 'see what blocks it', command: 'orrery why' }],
    },
  };
}

/** A launcher of release 0.5.0 records no range where its ports are random. */
function portsOf(options: ResolvedOptions | undefined): ChosenPorts {
  return { api: options?.port, servers: options?.nodeIps && (options.serverPorts ?? 'random') };
}

function firewallFixes({ podCidr, nodeIps, options }: ClusterAddresses): Fix[] {
  const { firewalld, ufw, iptables } = firewallRules(podCidr, nodeIps, portsOf(options));
  return [
    { text: "with firewalld, on each host; Orrery's rules return within 30 seconds of the reload", command: firewalld },
    { text: 'with ufw, on each host', command: ufw },
    { text: 'with iptables, on each host and at every boot', command: iptables },
  ];
}
