import {
  type BeforeApplicationShutdown,
  type DynamicModule,
  Module,
  type OnApplicationBootstrap,
} from '@nestjs/common';
import type { InformerContext, WatchInformerContext } from '@orrery/client';
import type { AnyReconciler } from './reconciler/reconciler.ts';
import { ControllerRuntime } from './runtime/controller-runtime.ts';

export interface ControllerModuleOptions {
  /** The bus of an Orrery cluster, or any Kubernetes over HTTPS: `{ api: new HttpApiClient(readKubeconfig(text), host.timers), host }`. */
  readonly context: InformerContext | WatchInformerContext;
  /** Makes the reconcilers; `runtime.informers` gives them their listers. */
  readonly reconcilers: (runtime: ControllerRuntime) => readonly AnyReconciler[];
}

/**
 * Reconcilers in a Nest application: they start and stop with it. For one instance at a time; with several, use `OperatorModule`.
 * @deprecated Use `OperatorModule`.
 */
@Module({})
// biome-ignore lint/complexity/noStaticOnlyClass: the form of a dynamic Nest module
export class ControllerModule {
  static register(options: ControllerModuleOptions): DynamicModule {
    return {
      module: ControllerModule,
      providers: [{ provide: RunningControllers, useFactory: () => new RunningControllers(options) }],
    };
  }
}

class RunningControllers implements OnApplicationBootstrap, BeforeApplicationShutdown {
  private readonly runtime: ControllerRuntime;

  constructor({ context, reconcilers }: ControllerModuleOptions) {
    this.runtime = new ControllerRuntime(context);
    for (const reconciler of reconcilers(this.runtime)) this.runtime.register(reconciler);
  }

  onApplicationBootstrap(): Promise<void> {
    return this.runtime.start();
  }

  beforeApplicationShutdown(): Promise<void> {
    return this.runtime.stop();
  }
}
