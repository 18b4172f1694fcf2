import { badRequest, type EndpointSlice, type Service } from '@orrery/api/objects';

/** Where a pod accepts the connections of a Service's port. */
export interface Endpoint {
  readonly ip: string;
  readonly port: number;
}

/** The name by which EndpointSlices know the TCP port that `wanted` names or numbers. Throws `ApiError`. */
export function portNameOf({ metadata, spec }: Service, wanted: string | undefined): string {
  const subject = `Service ${metadata.namespace}/${metadata.name}`;
  if (spec.type === 'ExternalName') throw badRequest(`${subject} has no pods: it is an alias of ${spec.externalName}`);
  const ports = (spec.ports ?? []).filter(({ protocol = 'TCP' }) => protocol === 'TCP');
  if (ports.length === 0) throw badRequest(`${subject} has no TCP port`);
  const [found, second] = wanted ? ports.filter(({ name, port }) => [name, String(port)].includes(wanted)) : ports;
  if (found && !second) return found.name ?? '';
  const known = ports.map(({ name, port }) => (name ? `${port} (${name})` : port)).join(', ');
  const problem = wanted ? `has no TCP port ${JSON.stringify(wanted)}` : 'has several ports';
  throw badRequest(`${subject} ${problem}; choose one of ${known}`);
}

/** The ready endpoints of a port. An endpoint without the condition counts as ready, as for kube-proxy. */
export function readyEndpoints(slices: readonly EndpointSlice[], portName: string): Endpoint[] {
  return slices.flatMap(({ addressType, ports, endpoints }) => {
    const port = ports?.find(({ name = '' }) => name === portName)?.port;
    if (port === undefined || addressType === 'FQDN') return [];
    return (endpoints ?? []).flatMap(({ addresses: [ip], conditions }) =>
      ip === undefined || conditions?.ready === false ? [] : { ip, port },
    );
  });
}
