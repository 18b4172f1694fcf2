/** By `<group>/<version>/<kind>`: the warnings for deprecated stable kinds. Those for alpha and beta versions are in the facts. */
export const deprecationWarnings: ReadonlyMap<string, string> = new Map([
  ['/v1/ComponentStatus', 'v1 ComponentStatus is deprecated in v1.19+'],
  ['/v1/Endpoints', 'v1 Endpoints is deprecated in v1.33+; use discovery.k8s.io/v1 EndpointSlice'],
]);
