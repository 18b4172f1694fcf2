import { claimClass, PersistentVolumeClaim, StorageClass } from '@orrery/api/objects';
import { CoalescedSync, withCause } from '@orrery/client';
import type { controlv1 } from '@orrery/proto';
import { holdTime } from '@orrery/runtime';
import { type Manager, type SaveFollower, SavePause, whenRestored } from '@orrery/service';
import { install, keepDefaultClass } from './classes/default-class.ts';
import { adoptVolumes } from './driver/adopt-volumes.ts';
import { startWhen } from './start-when.ts';
import { provisionerNames, recordsFolder, type VolumeProvisionerConfig } from './volume-provisioner-config.ts';

/** Keeps the default class, and starts driver and controllers with the first claim for them: a cluster without one does not pay for them. */
export class VolumeProvisioner implements SaveFollower {
  readonly checkName = 'volume provisioner';
  private readonly savePause: SavePause;
  private waking: CoalescedSync | undefined;

  constructor(
    private readonly config: VolumeProvisionerConfig,
    private readonly manager: Manager,
  ) {
    this.savePause = new SavePause(manager.cluster.host);
  }

  async onApplicationBootstrap(): Promise<void> {
    const { config } = this;
    const { cluster, informers, startup } = this.manager;
    const { api, host } = cluster;
    const classes = informers.for(StorageClass);
    const claims = informers.for(PersistentVolumeClaim, {
      indexes: { class: (claim) => [claimClass(claim) ?? ''] },
    });
    await startup.run(informers);
    if (config.installs) {
      const keeping = new CoalescedSync(
        async (triggers) => {
          const caused = withCause(api, { controller: 'volume-provisioner', triggers });
          await install(caused, classes.lister.list());
          await keepDefaultClass(caused, classes.lister.list());
        },
        host.timers,
        host.logger,
      );
      await startup.run(keeping);
      await startup.run(classes.onChange(() => keeping.request()));
      keeping.request();
      await keeping.settled();
    }
    await whenRestored(host.disk, async () => {
      if (config.simulated) await adoptVolumes(api, host.disk, config);
      else if (config.restoresEmpty) {
        const { createEmptyVolumes } = await import('./driver/serve-driver.ts');
        await createEmptyVolumes(await adoptVolumes(api, host.disk, config), config, host);
      }
    });
    const hasVolumes = (await host.disk.list(recordsFolder)).length > 0;
    const isAskedFor = ({ provisioner, metadata }: StorageClass) =>
      provisionerNames(config).includes(provisioner) && claims.lister.byIndex('class', metadata.name).length > 0;
    this.waking = await startWhen(
      startup,
      host,
      [classes, claims],
      () => hasVolumes || classes.lister.list().some(isAskedFor),
      async (parts) => {
        const { startProvisioning } = await holdTime(host.timers, import('./start-provisioning.ts'));
        await startProvisioning(parts, config, cluster, this.manager.metrics, this.savePause);
      },
    );
    await startup.run(this.savePause);
  }

  pauseForSave(order: controlv1.PauseForSave): Promise<void> {
    return this.savePause.carryOut(order);
  }

  health(): string | undefined {
    return this.manager.informers.problem ?? this.waking?.problem;
  }
}
