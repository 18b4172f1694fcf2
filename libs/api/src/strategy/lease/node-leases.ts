/** Whether a selection of a resource, in one namespace or in all (`''`), has the Leases that are the nodes' heartbeats. */
export function includesNodeLeases(
  { group, resource }: { readonly group: string; readonly resource: string },
  namespace: string,
): boolean {
  return group === 'coordination.k8s.io' && resource === 'leases' && ['', 'kube-node-lease'].includes(namespace);
}
