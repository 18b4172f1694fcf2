import type { AnyReconciler, ControllerRuntime } from '@orrery/controller';
import type { Manager } from '@orrery/service';

/** Runs the reconcilers. */
export class CloudControllers {
  readonly checkName = 'cloud';

  constructor(
    private readonly manager: Manager,
    private readonly runtime: ControllerRuntime,
    ...reconcilers: (AnyReconciler | undefined)[]
  ) {
    for (const reconciler of reconcilers) if (reconciler) runtime.register(reconciler);
  }

  onApplicationBootstrap(): Promise<void> {
    return this.manager.startup.run(this.runtime);
  }

  health(): string | undefined {
    return this.runtime.informers.problem;
  }
}
