import type { Bus, Subjects, Subscription } from '@orrery/bus';
import { encodeMessage, recoveryv1 } from '@orrery/proto';
import { errorMessage, type Host, type Milliseconds, sleepOrStop } from '@orrery/runtime';
import { Startup } from '@orrery/service';
import { offlineBackup } from '../backup/offline-backup.ts';
import { type FolderOwner, readDataFormat } from '../data-folder/data-format.ts';
import { LOST_FOLDER } from '../repair/damage-reports.ts';
import { RepairRecords } from '../repair/repair-records.ts';
import type { StorageConfig } from '../storage-config.ts';
import { HaltedFolder } from './halted-folder.ts';
import { admissionOf, askStandings, History } from './standing.ts';

export interface MemberGateParts {
  readonly config: StorageConfig;
  readonly host: Host;
  readonly bus: Bus;
  readonly subjects: Subjects;
  readonly owner: FolderOwner;
  /** Starts the member from its data folder. */
  open(): Promise<void>;
  /** Stops it, if it runs. */
  close(): Promise<void>;
  standing(): recoveryv1.Standing;
}

const askingInterval: Milliseconds = 250;
const haltedReport =
  'it is halted while its state is replaced; if orrery restore or orrery deployment reset-quorum was interrupted, repeat that command';

/** Decides when a deployed member runs: not with an empty data folder before its peers have responded, and not while its state is replaced. */
export class MemberGate {
  /** Why the member does not run. */
  problem: string | undefined;
  private readonly startup = new Startup();
  private readonly folder: HaltedFolder;
  private waiting: { readonly stop: AbortController; readonly ended: Promise<void> } | undefined;
  private isEmpty = false;
  private isHalted = false;

  constructor(private readonly parts: MemberGateParts) {
    this.folder = new HaltedFolder(parts.host, parts.owner);
  }

  /** Resolves when the member runs or waits. Throws what `open` throws. */
  async start(): Promise<void> {
    const { bus, subjects, owner } = this.parts;
    const serve = (subscribe: () => Promise<Subscription>) => this.startup.open(subscribe, (one) => one.stop());
    const standing = () => encodeMessage(recoveryv1.Standing, this.standing());
    await serve(() => bus.serve(subjects.recovery(owner.member, 'standing'), standing));
    await this.startup.run({ stop: () => this.stopWaiting() });
    if (await this.folder.isMarked()) await this.halt();
    else await this.admit();
    const step = ({ data }: { data: Uint8Array }) => this.take(recoveryv1.RecoveryRequest.decode(data));
    await serve(() => bus.serve(subjects.recovery(owner.member, 'step'), step, { concurrencyMax: 1 }));
    await serve(() => bus.serveMany(subjects.recovery(owner.member, 'backup'), () => this.backup()));
  }

  stop(): Promise<void> {
    return this.startup.stop();
  }

  private standing(): recoveryv1.Standing {
    return { ...this.parts.standing(), ...(this.isEmpty && { history: History.HISTORY_NONE }) };
  }

  private async admit(): Promise<void> {
    const { host, owner } = this.parts;
    this.problem = undefined;
    if ((await readDataFormat(host.disk, owner)).kind !== 'none') return this.parts.open();
    await this.parts.close();
    this.isEmpty = true;
    this.problem = 'its data folder is empty, and it asks the other members whether the cluster exists';
    const stop = new AbortController();
    const ended = this.awaitAdmission(stop.signal).catch((error: unknown) => {
      if (stop.signal.aborted) return;
      this.problem = errorMessage(error);
      host.logger.error('storage member failed', { error });
    });
    this.waiting = { stop, ended };
  }

  private async awaitAdmission(signal: AbortSignal): Promise<void> {
    const { config, host, owner } = this.parts;
    const peers = config.possibleMembers?.filter((name) => name !== owner.member) ?? [];
    for (; !signal.aborted; await sleepOrStop(host.timers, askingInterval, signal)) {
      const admission = admissionOf(config, await askStandings(this.parts, peers));
      if (typeof admission === 'object') {
        this.problem = `its data folder is empty, and it waits for ${admission.awaits.join(', ')} to say whether the cluster exists`;
        continue;
      }
      this.isEmpty = false;
      if (admission === 'repair') await new RepairRecords(host.disk, owner).begin(LOST_FOLDER, host.random);
      this.problem = undefined;
      return this.parts.open();
    }
  }

  private async stopWaiting(): Promise<void> {
    this.waiting?.stop.abort();
    await this.waiting?.ended;
    this.isEmpty = false;
  }

  private async halt(): Promise<void> {
    await this.stopWaiting();
    this.isHalted = true;
    this.problem = haltedReport;
    await this.parts.close();
  }

  private async take({ step }: recoveryv1.RecoveryRequest): Promise<Uint8Array> {
    switch (step?.$case) {
      case 'halt':
        await this.folder.mark();
        await this.halt();
        return encodeMessage(recoveryv1.LogEnd, await this.folder.logEnd());
      case 'part':
        this.mustBeHalted();
        await this.folder.store(step.value);
        break;
      case 'seed':
        this.mustBeHalted();
        await this.folder.seed(step.value);
        break;
      case 'resume':
        if (!this.isHalted) break;
        await this.folder.release();
        this.isHalted = false;
        await this.admit();
        break;
      case undefined:
        throw new Error('this release does not know the step');
    }
    return new Uint8Array();
  }

  private async *backup(): AsyncGenerator<Uint8Array> {
    this.mustBeHalted();
    yield* offlineBackup(this.parts.host, this.parts.owner);
  }

  private mustBeHalted(): void {
    if (!this.isHalted) throw new Error(`${this.parts.owner.member} is not halted`);
  }
}
