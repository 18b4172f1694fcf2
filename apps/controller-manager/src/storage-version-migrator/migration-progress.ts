import { StorageVersionMigration } from '@orrery/api/objects';
import type { ApiClient } from '@orrery/client';

/** Objects between two status updates. */
const reportStep = 500;

/** Counts migrated objects in the message of the condition `Running`. A resumed migration counts only what was left. */
export class MigrationProgress {
  private migrated = 0;

  private constructor(
    /** As last written. */
    public migration: StorageVersionMigration,
    private readonly total: number,
    private readonly api: ApiClient,
  ) {}

  static async start(
    migration: StorageVersionMigration,
    objects: AsyncIterable<unknown>,
    api: ApiClient,
  ): Promise<MigrationProgress> {
    let total = 0;
    for await (const _ of objects) total += 1;
    const progress = new MigrationProgress(migration, total, api);
    await progress.report();
    return progress;
  }

  /** After a success nothing is left: other clients have written the objects that were not counted. */
  message(hasSucceeded = false): string {
    return `${hasSucceeded ? this.total : this.migrated} of ${this.total} objects migrated`;
  }

  async advance(): Promise<void> {
    this.migrated += 1;
    if (this.migrated % reportStep === 0) await this.report();
  }

  private async report(): Promise<void> {
    const { status } = this.migration;
    const conditions = status.conditions?.map((one) =>
      one.type === 'Running' ? { ...one, message: this.message() } : one,
    );
    this.migration = await this.api.updateStatus(StorageVersionMigration, {
      ...this.migration,
      status: { ...status, conditions },
    });
  }
}
