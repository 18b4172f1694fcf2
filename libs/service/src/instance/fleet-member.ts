import type {
  BeforeApplicationShutdown,
  FactoryProvider,
  InjectionToken,
  OnApplicationBootstrap,
  OnApplicationShutdown,
  ValueProvider,
} from '@nestjs/common';
import type { Subscription } from '@orrery/bus';
import { invariant } from '@orrery/runtime';
import type { FaultSeams } from '../faults/fault-seams.ts';
import type { Application, ApplicationParts } from './application.ts';
import { InstanceController } from './instance.controller.ts';
import { InstanceOrders } from './instance-orders.ts';
import { type InstanceFacts, InstanceStatus } from './instance-status.ts';

type Hooks = Partial<OnApplicationBootstrap & BeforeApplicationShutdown & OnApplicationShutdown>;

/**
 * An instance on a simulated node. All nodes share the service's `@Module()` as a blueprint, and each keeps only its providers: a Nest container is larger
 * than the kubelet in it. The module must have only factory providers, each after those that it injects.
 */
export async function fleetMember({ module, seams, facts }: ApplicationParts): Promise<Application> {
  const declared = <T>(key: string): T[] => Reflect.getMetadata(key, module.module) ?? [];
  invariant(
    declared('providers').length > 0 && declared('imports').length + declared('controllers').length === 0,
    `${module.module.name} must have providers, and no imports or controllers, to run in a fleet`,
  );
  const given = (module.providers ?? []) as ValueProvider[];
  const provided = new Map<InjectionToken, unknown>(given.map(({ provide, useValue }) => [provide, useValue]));
  for (const { provide, inject = [], useFactory } of declared<FactoryProvider>('providers')) {
    const parts = (inject as InjectionToken[]).map((token) => {
      invariant(provided.has(token), `${module.module.name} lists a provider before one that it injects`);
      return provided.get(token);
    });
    provided.set(provide, await useFactory(...parts));
  }
  const providers = [...provided.values()].filter((part): part is object => typeof part === 'object' && part !== null);
  return new FleetMember(providers, seams, facts);
}

class FleetMember implements Application {
  readonly status: InstanceStatus;
  readonly orders: InstanceOrders;
  private readonly controller: InstanceController;
  private readonly subscriptions: Promise<Subscription>[] = [];
  private isClosed = false;

  constructor(
    private readonly providers: readonly Hooks[],
    private readonly seams: FaultSeams,
    private readonly facts: InstanceFacts,
  ) {
    const all = () => providers;
    this.status = new InstanceStatus(facts, all, seams);
    this.orders = new InstanceOrders(seams.context.host.logger, all);
    this.controller = new InstanceController(this.status, this.orders, seams);
  }

  async listen(): Promise<void> {
    const { bus, subjects } = this.seams.context;
    const { service, instance } = this.facts;
    for (const topic of ['status', 'control', 'chaos'] as const) {
      const serve = async () =>
        bus.serve(subjects[topic](service, instance), ({ data }) => this.controller[topic](data));
      if (!this.isClosed) this.subscriptions.push(serve());
    }
    await Promise.all([this.bootstrap(), ...this.subscriptions]);
  }

  async close(): Promise<void> {
    this.isClosed = true;
    // `listen` may be in the middle of a subscription.
    await Promise.resolve();
    for (const subscription of await Promise.allSettled(this.subscriptions.splice(0))) {
      if (subscription.status === 'fulfilled') await subscription.value.stop();
    }
    const lastFirst = this.providers.toReversed();
    for (const provider of lastFirst) await provider.beforeApplicationShutdown?.();
    for (const provider of lastFirst) await provider.onApplicationShutdown?.();
  }

  private async bootstrap(): Promise<void> {
    for (const provider of this.providers) {
      if (provider.onApplicationBootstrap && !this.isClosed) await provider.onApplicationBootstrap();
    }
  }
}
