import { isIpv4, type Node, type Pod } from '@orrery/api/objects';
import { importedAnnotation, simulatedRuntimeName } from '@orrery/api/simulation';
import { type ImportedObjects, type Notes, objectsOf } from './imported-object.ts';

/** Prepares Nodes and pods for simulated kubelets, and returns the names of the nodes that get one. */
export function simulateNodes(objects: ImportedObjects, now: string, notes: Notes): string[] {
  for (const pod of objectsOf<Pod>(objects, 'core/pods')) useSpecImages(pod);
  const nodes = objectsOf<Node>(objects, 'core/nodes');
  const unused = unusedCidrs(new Set(nodes.map(({ spec }) => spec.podCIDR)));
  return nodes.flatMap((node) => {
    const { metadata, spec, status } = node;
    metadata.annotations = { ...metadata.annotations, [importedAnnotation]: now };
    // Otherwise the API server would connect to the original's kubelet.
    delete status.daemonEndpoints;
    const containerRuntimeVersion = `${simulatedRuntimeName}://imported`;
    status.nodeInfo = { ...status.nodeInfo, containerRuntimeVersion } as typeof status.nodeInfo;
    // A node without one is not Ready at its start, which would evict its pods.
    if (!isIpv4(spec.podCIDR?.replace(/\/.*/, '') ?? '')) {
      spec.podCIDR = unused.next().value ?? '';
      spec.podCIDRs = [spec.podCIDR];
      notes.add('Nodes with a new IPv4 pod CIDR');
    }
    if (!status.conditions?.some(({ type, status }) => type === 'Ready' && status !== 'True')) return metadata.name;
    notes.add('Nodes without a kubelet, because they were not Ready');
    return [];
  });
}

function* unusedCidrs(used: ReadonlySet<string | undefined>): Generator<string, void> {
  for (let block = 0; block < 2 ** 15; block++) {
    const cidr = `10.${128 + (block >> 8)}.${block & 255}.0/24`;
    if (!used.has(cidr)) yield cidr;
  }
}

/** Runtimes report an image by digest or another tag, which a kubelet that resumes the container would take for a changed spec. */
function useSpecImages({ spec, status }: Pod): void {
  const containers = [...spec.containers, ...(spec.initContainers ?? []), ...(spec.ephemeralContainers ?? [])];
  const { containerStatuses = [], initContainerStatuses = [], ephemeralContainerStatuses = [] } = status;
  for (const one of [...containerStatuses, ...initContainerStatuses, ...ephemeralContainerStatuses]) {
    const image = containers.find(({ name }) => name === one.name)?.image;
    if (image && !one.image?.includes(image)) one.image = image;
  }
}
