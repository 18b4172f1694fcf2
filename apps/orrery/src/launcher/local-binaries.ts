import { BusApiClient } from '@orrery/client';
import type { ClusterLauncher, LocalPodsListing } from '@orrery/cluster';
import { UsageError } from '@orrery/cluster/basics';
import type { Host } from '@orrery/runtime';
import type { MappingReport, MappingRequest } from '../commands/image/mapping-requests.ts';
import { handOver } from '../data-directory/folder-owner.driver.ts';
import { readKindNote } from '../data-directory/kind-note.driver.ts';
import { isImageLoaded } from '../data-directory/loaded-images.driver.ts';
import {
  localPodsDirectory,
  type RunChoice,
  readRunChoice,
  writeRunChoice,
} from '../data-directory/run-choice-file.driver.ts';

interface Place {
  readonly root: string;
  /** Where the API serves the certificate that pods trust. */
  readonly apiPort: number;
  /** Why this cluster cannot run local binaries. */
  readonly obstacle: string | undefined;
  /** Its containers are real. */
  readonly hasImages: boolean;
}

/** The launcher's image mappings. They come only from the data directory and the admin socket, which are the owner's. */
export class LocalBinaries {
  private mode: RunChoice['mode'];

  constructor(
    private readonly launcher: ClusterLauncher,
    private readonly host: Host,
    private readonly place: Place,
  ) {}

  /** Precedes the services, so that no container of a mapped image is ever simulated. */
  async start(): Promise<void> {
    const choice = readRunChoice(this.place.root);
    if (this.place.obstacle === undefined || choice.mappings.length > 0) await this.map(choice);
  }

  /** A change is stored for the next start. */
  async respond({ map, unmap }: MappingRequest): Promise<MappingReport> {
    const { localPods } = this.launcher;
    if (map) await this.map(map).finally(() => this.store());
    if (unmap !== undefined) {
      if (!(await localPods.unmap(unmap)))
        throw new UsageError(`${unmap} is not mapped; orrery image mappings lists those that are`);
      this.store();
    }
    return reportOf(localPods.list());
  }

  private async map({ mode = this.mode, mappings }: RunChoice): Promise<void> {
    const { localPods } = this.launcher;
    if (this.place.obstacle) throw new UsageError(this.place.obstacle);
    const current = localPods.list().mode;
    if (current === undefined) this.configure(mode);
    else if (mode !== undefined && mode !== 'auto' && mode !== current)
      throw new UsageError(`the cluster runs in ${current} mode; --run-mode ${mode} needs orrery down first`);
    for (const mapping of mappings) await localPods.map(mapping);
    this.mode = mode;
  }

  private configure(mode: RunChoice['mode']): void {
    const { launcher, host, place } = this;
    launcher.localPods.configure({
      directory: localPodsDirectory(place.root),
      mode,
      hasImages: place.hasImages,
      apiServer: { host: '127.0.0.1', port: place.apiPort },
      isLoaded: readKindNote(place.root) && ((image) => isImageLoaded(place.root, image)),
      client: () => new BusApiClient(launcher.bus, launcher.subjects, 'system:admin', { timers: host.timers }),
    });
  }

  private store(): void {
    writeRunChoice(this.place.root, { mode: this.mode, mappings: this.launcher.localPods.list().mappings });
    handOver(this.place.root);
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
