import type { Unit } from '@orrery/service';

/** When a service starts in a test cluster or a simulation: storage in stage 0, the API servers in 1, and their clients in 2. */
export function startStage(service: string): 0 | 1 | 2 {
  if (service === 'storage') return 0;
  return service === 'apiserver' ? 1 : 2;
}

/** Storage, then the API server, then all others at once. */
export function startGroups(services: readonly Unit[]): Unit[][] {
  const named = (name: string): Unit[] => services.filter((unit) => unit.service === name);
  const others = services.filter((unit) => unit.service !== 'storage' && unit.service !== 'apiserver');
  return [named('storage'), named('apiserver'), others].filter((group) => group.length > 0);
}
