import { Controller, Inject } from '@nestjs/common';
import { ConfigMap, isForbidden, type ObjectKey, Secret } from '@orrery/api/objects';
import { repliesTo } from '@orrery/bus';
import { BusRequest } from '@orrery/bus/nest';
import { type ApiClient, BusApiClient, type Lister } from '@orrery/client';
import { ControllerRuntime, done, type Outcome, type ReconcileContext, Reconciler } from '@orrery/controller';
import { CONFIG, contextProviders, type Service, type ServiceContext, Startup } from '@orrery/service';

interface GreeterSettings {
  readonly greeting: string;
}

const user = 'example:greeter';

/** Greets every ConfigMap by its name, and tells whether secrets can be read. */
@Reconciler({ for: ConfigMap })
class GreetingReconciler {
  constructor(
    private readonly greeting: string,
    private readonly configMaps: Lister<ConfigMap>,
  ) {}

  async reconcile(key: ObjectKey, { api }: ReconcileContext): Promise<Outcome> {
    const configMap = this.configMaps.get(key);
    if (configMap === undefined || configMap.data?.greeting !== undefined) return done();
    const data = { greeting: `${this.greeting} ${key.name}`, secrets: await this.secrets(api) };
    await api.patch(ConfigMap, key, { type: 'merge', body: { data } });
    return done();
  }

  private async secrets(api: ApiClient): Promise<string> {
    try {
      await api.list(Secret);
      return 'can be read';
    } catch (error) {
      if (isForbidden(error)) return 'are out of reach';
      throw error;
    }
  }
}

class Greeter {
  private readonly startup = new Startup();

  constructor(
    private readonly settings: GreeterSettings,
    private readonly context: ServiceContext,
  ) {}

  async onApplicationBootstrap(): Promise<void> {
    const { bus, subjects, host } = this.context;
    const api = new BusApiClient(bus, subjects, user, { timers: host.timers });
    const runtime = new ControllerRuntime({ api, bus, subjects, host });
    runtime.register(new GreetingReconciler(this.settings.greeting, runtime.informers.for(ConfigMap).lister));
    await this.startup.run(runtime);
  }

  beforeApplicationShutdown(): Promise<void> {
    return this.startup.stop();
  }
}

/** Greets whoever asks on the bus. */
@Controller()
class GreetingController {
  constructor(@Inject(CONFIG) private readonly settings: GreeterSettings) {}

  @BusRequest('greeting', { queue: 'greeter' })
  greet(name: Uint8Array): Uint8Array {
    return Buffer.from(`${this.settings.greeting} ${Buffer.from(name).toString()}`);
  }
}

class GreeterModule {}

/** A service as a user writes one: all that the cluster has to know of it stands here. */
export const greeterService: Service<GreeterSettings> = {
  name: 'greeter',
  user,
  apiRights: [{ verbs: ['list', 'patch'], apiGroups: [''], resources: ['configmaps'] }],
  follows: [{ group: '', resource: 'configmaps' }],
  rights: ({ cluster }) => ({ publish: [repliesTo()], subscribe: [`${cluster}.greeting`] }),
  settings: ({ nodes }) => ({ greeting: `${nodes.length} nodes greet` }),
  module: (settings, context) => ({
    module: GreeterModule,
    controllers: [GreetingController],
    providers: [
      ...contextProviders(settings, context),
      { provide: Greeter, useFactory: () => new Greeter(settings, context) },
    ],
  }),
};
