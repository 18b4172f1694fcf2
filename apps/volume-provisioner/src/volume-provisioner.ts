import { claimClass, PersistentVolumeClaim, StorageClass } from '@orrery/api/objects';
import { type ClusterSource, CoalescedSync, createInformers, type Informers } from '@orrery/client';
import { holdTime } from '@orrery/runtime';
import { Startup } from '@orrery/service';
import { install, keepDefaultClass } from './classes/default-class.ts';
import { startWhen } from './start-when.ts';
import { driverName, recordsFolder, type VolumeProvisionerConfig } from './volume-provisioner-config.ts';

/** Keeps the default class, and starts driver and controllers with the first claim for them: a cluster without one does not pay for them. */
export class VolumeProvisioner {
  readonly checkName = 'volume provisioner';
  private readonly startup = new Startup();
  private readonly informers: Informers;
  private waking: CoalescedSync | undefined;

  constructor(
    private readonly config: VolumeProvisionerConfig,
    private readonly context: ClusterSource,
  ) {
    this.informers = createInformers(context);
  }

  async onApplicationBootstrap(): Promise<void> {
    const { startup, config, context } = this;
    const { api, host } = context;
    const classes = this.informers.for(StorageClass);
    const claims = this.informers.for(PersistentVolumeClaim, {
      indexes: { class: (claim) => [claimClass(claim) ?? ''] },
    });
    await startup.run({ stop: () => context.close() });
    await startup.run(this.informers);
    if (config.installs) {
      const keeping = new CoalescedSync(
        async () => {
          await install(api, classes.lister.list());
          await keepDefaultClass(api, classes.lister.list());
        },
        host.timers,
        host.logger,
      );
      await startup.run(keeping);
      await startup.run(classes.onChange(() => keeping.request()));
      keeping.request();
      await keeping.settled();
    }
    const hasVolumes = (await host.disk.list(recordsFolder)).length > 0;
    const isAskedFor = ({ provisioner, metadata }: StorageClass) =>
      provisioner === driverName && claims.lister.byIndex('class', metadata.name).length > 0;
    this.waking = await startWhen(
      startup,
      host,
      [classes, claims],
      () => hasVolumes || classes.lister.list().some(isAskedFor),
      async (parts) => {
        const { startProvisioning } = await holdTime(host.timers, import('./start-provisioning.ts'));
        await startProvisioning(parts, config, context);
      },
    );
  }

  beforeApplicationShutdown(): Promise<void> {
    return this.startup.stop();
  }

  health(): string | undefined {
    return this.informers.problem ?? this.waking?.problem;
  }
}
