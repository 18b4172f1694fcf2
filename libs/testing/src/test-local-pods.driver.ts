import { mkdirSync, mkdtempSync, realpathSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import type { ApiClient } from '@orrery/client';
import type { InProcessLinks } from '@orrery/cluster';
import { missingBinary, resolveMapping } from '@orrery/cluster/image-mappings';
import { removeTreeSync } from '@orrery/runtime';
import type { TestClusterOptions } from './test-cluster-options.ts';
import type { TestClusterParts } from './test-cluster-parts.ts';

/** The image mappings of a test cluster. Their temporary directory exists from the first mapping until `close`. */
export class TestLocalPods {
  private directory: string | undefined;
  private isClosed = false;

  constructor(
    private readonly pods: InProcessLinks['localPods'],
    private readonly parts: Pick<TestClusterParts, 'options' | 'apiPorts' | 'time' | 'localPods' | 'realNodes'>,
    private readonly api: ApiClient,
  ) {}

  /** The current mappings, for a fork. */
  get options(): Pick<TestClusterOptions, 'run'> {
    if (this.directory === undefined) return {};
    return { run: Object.fromEntries(this.pods.list().mappings.map(({ image, command }) => [image, command])) };
  }

  async start(): Promise<void> {
    const {
      localPods,
      apiPorts: [port],
    } = this.parts;
    if (localPods && port !== undefined) {
      mkdirSync(localPods.directory, { recursive: true, mode: 0o700 });
      this.configure(localPods.directory, port, { mode: localPods.mode, isPrechecked: true });
      for (const mapping of localPods.mappings) await this.pods.map(mapping);
    }
    for (const [image, command] of Object.entries(this.parts.options?.run ?? {})) await this.map(image, command);
  }

  async map(image: string, command: string | readonly string[]): Promise<void> {
    const {
      options: { runEnv = {}, runMode: mode } = {},
      apiPorts: [port],
      time,
    } = this.parts;
    if (this.isClosed) throw new Error('this cluster is closed');
    if (time) throw new Error('a local binary runs in real time; start the cluster with { time: "real" }');
    if (port === undefined) throw new Error('a local binary needs an API port; start the cluster with { https: true }');
    const mapping = resolveMapping(image, command, runEnv);
    const problem = missingBinary(mapping);
    if (problem) throw new Error(problem);
    if (this.directory === undefined) this.configure(mkdtempSync(join(tmpdir(), 'orrery-pods-')), port, { mode });
    await this.pods.map(mapping);
  }

  async unmap(image: string): Promise<void> {
    if (!(await this.pods.unmap(image))) throw new Error(`${image} is not mapped`);
  }

  /** The processes terminate before the services, so that they still reach the API. The kubelets write into the directory until they stop. */
  async close(stopServices: () => Promise<void>): Promise<void> {
    this.isClosed = true;
    if (this.directory === undefined) return stopServices();
    await this.pods.stop();
    await stopServices();
    removeTreeSync(this.directory);
  }

  private configure(
    directory: string,
    port: number,
    choice: { mode: TestClusterOptions['runMode']; isPrechecked?: boolean },
  ): void {
    this.directory = realpathSync(directory);
    const apiServer = { host: '127.0.0.1', port };
    const hasImages = this.parts.realNodes !== undefined;
    this.pods.configure({ ...choice, hasImages, directory: this.directory, apiServer, client: () => this.api });
  }
}
