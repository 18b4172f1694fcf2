import type { Unit } from '@orrery/service';

/** When a service starts in a test cluster or a simulation: storage in stage 0, the API servers in 1, and their clients in 2. */
export function startStage(service: string): 0 | 1 | 2 {
  if (service === 'storage') return 0;
  return service === 'apiserver' ? 1 : 2;
}

/** Storage, then the API server, then all others at once. */
export function startGroups(services: readonly Unit[]): Unit[][] {
  const inStage = (stage: number) => services.filter(({ service }) => startStage(service) === stage);
  return [0, 1, 2].map(inStage).filter((group) => group.length > 0);
}
