/** When a service starts in a test cluster or a simulation: storage in stage 0, the API servers in 1, and their clients in 2. */
export function startStage(service: string): 0 | 1 | 2 {
  if (service === 'storage') return 0;
  return service === 'apiserver' ? 1 : 2;
}
