import { type CheckResult, type Step, type Subject, untested } from './check-result.ts';
import { ingressHost, serverPort } from './test-objects.ts';

/** A node tests this many others, so that its results fit into a termination message of 4096 bytes. */
export const peersMax = 10;

/** A running server pod, and its Service of the same name. */
export interface Server {
  readonly node: string;
  readonly name: string;
  readonly podIp: string;
  readonly clusterIp: string;
}

/** A Service whose endpoints are processes of the servers. Addresses have ports. */
export interface BuiltIn {
  readonly step: 'dns' | 'api' | 'ingress';
  readonly address: string;
  readonly endpoints: readonly { readonly address: string; readonly node: string | undefined }[];
}

/** What a client pod tries. */
export interface Check {
  readonly subject: Subject & { readonly from: string; readonly address: string };
  /** The address is that of one instance of a `BuiltIn`. */
  readonly isEndpoint: boolean;
  /** The name to request, and a word that the response must contain. */
  readonly name: string;
  readonly expected: string;
}

/** The checks of the client on the node of `own`, which is one of `servers`. */
export function planChecks(
  namespace: string,
  own: Server,
  servers: readonly Server[],
  builtIns: readonly BuiltIn[],
): Check[] {
  const from = own.node;
  const betweenPods = peersOf(own, servers).flatMap(({ node: to, name, podIp, clusterIp }) => {
    const check = (step: Step, address: string): Check => ({
      subject: { step, from, to, address },
      isEndpoint: false,
      name,
      expected: name,
    });
    const pod = `${podIp}:${serverPort}`;
    return [check('pods', pod), check('packets', pod), check('services', `${clusterIp}:80`)];
  });
  const requests = {
    dns: { name: own.name, expected: own.clusterIp },
    api: { name: 'kubernetes.default.svc', expected: 'gitVersion' },
    ingress: { name: ingressHost(namespace, own.name), expected: own.name },
  };
  const toBuiltIns = builtIns.flatMap(({ step, address, endpoints }) => [
    { subject: { step, from, address }, isEndpoint: false, ...requests[step] },
    // A Service hides an unreachable instance as long as another responds.
    ...endpoints.map(({ address, node: to }) => ({
      subject: { step, from, to, address },
      isEndpoint: true,
      ...requests[step],
    })),
  ]);
  return [...betweenPods, ...toBuiltIns];
}

/** Says how many pairs `peersMax` leaves out. */
export function omittedPairs(serverCount: number): CheckResult[] {
  const count = (serverCount * (serverCount - 1 - peersMax)) / 2;
  const detail = `${count} of the pairs of nodes, because each node tests at most ${peersMax} others`;
  return count > 0 ? [untested({ step: 'pods' }, detail)] : [];
}

/** Itself and its nearest neighbours in a ring, so that each tested pair is tested in both directions. */
function peersOf(own: Server, servers: readonly Server[]): Server[] {
  const position = servers.indexOf(own);
  return servers.filter((_, index) => {
    const distance = Math.abs(index - position);
    return Math.min(distance, servers.length - distance) <= peersMax / 2;
  });
}
