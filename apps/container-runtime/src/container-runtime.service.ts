import type { BeforeApplicationShutdown, OnApplicationBootstrap } from '@nestjs/common';
import type { Cri, CriEndpoint } from '@orrery/cri';
import { type Part, Startup } from '@orrery/service';
import type { CriService } from './cri-service/cri-service.ts';

/** Brings the parts up in the order in which they need each other, and down again. Containers stay. */
export class ContainerRuntime implements OnApplicationBootstrap, BeforeApplicationShutdown {
  private readonly startup = new Startup();

  constructor(
    private readonly endpoint: CriEndpoint,
    private readonly cri: CriService,
    private readonly streaming: Part | undefined,
    private readonly network: Part | undefined,
    /** What clients get of `cri`. */
    private readonly served: Cri,
  ) {}

  async onApplicationBootstrap(): Promise<void> {
    if (this.network) await this.startup.run(this.network);
    await this.startup.run(this.cri);
    if (this.streaming) await this.startup.run(this.streaming);
    await this.startup.open(
      () => this.endpoint.serve(this.served),
      (served) => served.stop(),
    );
  }

  beforeApplicationShutdown(): Promise<void> {
    return this.startup.stop();
  }
}
