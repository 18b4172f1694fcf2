import type { Usage } from '@orrery/api/metrics';
import type { Node } from '@orrery/api/objects';
import { forEachBounded, type Host, type Milliseconds } from '@orrery/runtime';
import { parseSamples, type Sample, usagesBetween } from './samples.ts';

/** A kubelet is not asked again within this time. */
const freshFor: Milliseconds = 10_000;
/** An older look says little of the present: two new ones are taken, `windowMin` apart. */
const windowMax: Milliseconds = 60_000;
const windowMin: Milliseconds = 1_000;
const nodesAtOnceMax = 64;

interface Measurement {
  /** Absent where the kubelet did not answer. */
  readonly samples?: ReadonlyMap<string, Sample>;
  readonly usages: ReadonlyMap<string, Usage>;
}

/** What nodes and their containers use, measured when it is asked for. */
export class NodeUsages {
  private readonly last = new Map<string, { readonly at: Milliseconds; readonly measurement: Promise<Measurement> }>();

  constructor(
    private readonly scrape: (node: Node) => Promise<string>,
    private readonly host: Pick<Host, 'clock' | 'timers' | 'logger'>,
  ) {}

  /** By node name. A node that does not answer has no usages. */
  async of(nodes: readonly Node[]): Promise<Map<string, Measurement['usages']>> {
    const now = this.host.clock.monotonic();
    for (const [name, { at }] of this.last) if (now - at > windowMax) this.last.delete(name);
    const found = new Map<string, Measurement['usages']>();
    await forEachBounded(nodes, nodesAtOnceMax, async (node) => {
      const { name } = node.metadata;
      const last = this.last.get(name);
      const look =
        last && now - last.at < freshFor ? last : { at: now, measurement: this.measure(node, last?.measurement) };
      this.last.set(name, look);
      found.set(name, (await look.measurement).usages);
    });
    return found;
  }

  private async measure(node: Node, last: Promise<Measurement> | undefined): Promise<Measurement> {
    try {
      let before = (await last)?.samples;
      if (!before) {
        before = parseSamples(await this.scrape(node));
        await this.host.timers.sleep(windowMin);
      }
      const samples = parseSamples(await this.scrape(node));
      return { samples, usages: usagesBetween(before, samples) };
    } catch (error) {
      this.host.logger.warn('kubelet not scraped', { node: node.metadata.name, error });
      return { usages: new Map() };
    }
  }
}
