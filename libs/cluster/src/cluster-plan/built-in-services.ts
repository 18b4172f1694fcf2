import type { BuiltInService } from '@orrery/service';
import { services } from '../services.ts';
import type { ServicePlan } from './service-plan.ts';

export type AnyBuiltInService = BuiltInService<unknown, unknown>;

/** In the order in which they start. */
export const builtInServices: readonly AnyBuiltInService[] = Object.values(services);

/** `undefined` for the name of a user's service, or of another part of a cluster. */
export function builtInNamed(name: string): AnyBuiltInService | undefined {
  return Object.hasOwn(services, name) ? services[name as keyof typeof services] : undefined;
}

/** The plan, with what a restore has to know of its service. */
export function withRestoreTraits(
  plan: ServicePlan,
): ServicePlan & Pick<AnyBuiltInService, 'restartsOnRestore' | 'carriesTraffic'> {
  const { restartsOnRestore, carriesTraffic } = builtInNamed(plan.service) ?? {};
  return { ...plan, restartsOnRestore, carriesTraffic };
}
