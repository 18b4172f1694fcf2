import { BusApiClient } from '@orrery/client';
import type { ClusterLauncher, LocalPodsListing } from '@orrery/cluster';
import { UsageError } from '@orrery/cluster/basics';
import type { Host } from '@orrery/runtime';
import type { ImageMapping, Part } from '@orrery/service';
import { handOver } from '../data-directory/folder-owner.driver.ts';
import { isImageLoaded } from '../data-directory/loaded-images.driver.ts';
import { readRecord } from '../data-directory/record-file.driver.ts';
import {
  localPodsDirectory,
  type RunChoice,
  readRunChoice,
  writeRunChoice,
} from '../data-directory/run-choice-file.driver.ts';
import { podApiOf, runObstacle } from '../options/pod-api.ts';
import type { ResolvedOptions } from '../options/up-options.ts';

/** Without either field it changes nothing. */
export interface MappingRequest {
  readonly map?: RunChoice;
  readonly unmap?: string;
}

export interface ReportedMapping extends Omit<ImageMapping, 'env'>, Pick<LocalPodsListing, 'containers'> {
  /** Names only: the values may be credentials. */
  readonly env: readonly string[];
  /** Why the binary cannot be started now. */
  readonly problem?: string | undefined;
}

export interface MappingReport extends Pick<LocalPodsListing, 'mode' | 'reason'> {
  readonly mappings: readonly ReportedMapping[];
}

/** The launcher's image mappings. They come only from the data directory and the admin socket, which are the owner's. */
export class LocalBinaries implements Part {
  private mode: RunChoice['mode'];

  constructor(
    private readonly launcher: ClusterLauncher,
    private readonly host: Host,
    private readonly root: string,
    private readonly options: ResolvedOptions,
  ) {}

  /** Precedes the services, so that no container of a mapped image is ever simulated. */
  async start(): Promise<void> {
    const choice = readRunChoice(this.root);
    if (runObstacle(this.options) === undefined || choice.mappings.length > 0) await this.map(choice);
  }

  /** A change is stored for the next start. */
  async respond({ map, unmap }: MappingRequest): Promise<MappingReport> {
    const { localPods } = this.launcher;
    if (map) await this.map(map).finally(() => this.store());
    if (unmap !== undefined) {
      if (!(await localPods.unmap(unmap)))
        throw new UsageError(`${unmap} is not mapped; orrery image mappings lists those that are`);
      await this.store();
    }
    return reportOf(localPods.list());
  }

  private async map({ mode = this.mode, mappings }: RunChoice): Promise<void> {
    const { localPods } = this.launcher;
    const obstacle = runObstacle(this.options);
    if (obstacle) throw new UsageError(obstacle);
    const current = localPods.list().mode;
    if (current === undefined) this.configure(mode);
    else if (mode !== undefined && mode !== 'auto' && mode !== current)
      throw new UsageError(`the cluster runs in ${current} mode; --run-mode ${mode} needs orrery down first`);
    for (const mapping of mappings) await localPods.map(mapping);
    this.mode = mode;
  }

  private configure(mode: RunChoice['mode']): void {
    const { launcher, host, root, options } = this;
    launcher.localPods.configure({
      directory: localPodsDirectory(root),
      mode,
      hasImages: options.containers === 'runc',
      apiServer: { host: '127.0.0.1', port: podApiOf(options).port },
      isLoaded: readRecord(root).kind && ((image) => isImageLoaded(root, image)),
      client: () => new BusApiClient(launcher.bus, launcher.subjects, 'system:admin', { timers: host.timers }),
    });
  }

  private async store(): Promise<void> {
    await writeRunChoice(this.root, { mode: this.mode, mappings: this.launcher.localPods.list().mappings });
    handOver(this.root);
  }
}

async function reportOf({ mode, reason, mappings, containers }: LocalPodsListing): Promise<MappingReport> {
  if (mappings.length === 0) return { mappings: [] };
  const { missingBinary } = await import('@orrery/cluster/image-mappings');
  const reports = mappings.map((mapping) => ({
    ...mapping,
    env: Object.keys(mapping.env),
    problem: missingBinary(mapping),
    containers: containers.filter(({ image }) => image === mapping.image),
  }));
  return { mode, reason, mappings: reports };
}
