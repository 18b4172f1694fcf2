import { Node, Pod } from '@orrery/api/objects';
import type { Informer, Informers } from '@orrery/client';
import type { PlannedUnit } from '../endpoint/index.ts';
import type { InstanceMonitor } from './instance-monitor.ts';
import { type Census, foldNodes, takeCensus } from './node-census.ts';
import type { FaultView, InstanceView, Picture, PictureQuery, Writers } from './picture.ts';
import { busiest, clientsOf, mergedFlows, nodeOfUser, writeFlows } from './recent-writes.ts';

export interface LiveParts {
  planned(): readonly PlannedUnit[];
  readonly monitor: InstanceMonitor;
  readonly informers: Informers;
  /** A fault of this dashboard that has frozen the instance, which so cannot list it. */
  pauseOf(unit: string): FaultView | undefined;
}

/** Composes the picture of the present. Only the services of nodes that are drawn are polled. */
export class LivePicture {
  private readonly nodes: Informer<Node>;
  private readonly pods: Informer<Pod>;
  private central: readonly PlannedUnit[] = [];
  private ofNodes: ReadonlyMap<string, PlannedUnit[]> = new Map();
  /** `undefined` after a change. */
  private census: Census | undefined;
  private isListed = false;

  constructor(private readonly parts: LiveParts) {
    this.nodes = parts.informers.for(Node);
    this.pods = parts.informers.for(Pod);
    const outdate = (): void => {
      this.census = undefined;
    };
    this.nodes.onChange(outdate);
    this.pods.onChange(outdate);
    this.plan();
  }

  async start(): Promise<void> {
    await this.parts.informers.start();
    this.isListed = true;
  }

  private plan(): void {
    const planned = this.parts.planned();
    this.central = planned.filter(({ unit, instance }) => unit === instance);
    const others = planned.filter(({ unit, instance }) => unit !== instance);
    this.ofNodes = Map.groupBy(others, ({ instance }) => instance);
  }

  poll(query: PictureQuery): Promise<void> {
    this.plan();
    const { drawn } = foldNodes(this.counted(), query);
    return this.parts.monitor.poll([...this.central, ...drawn.flatMap(({ name }) => this.unitsOn(name))]);
  }

  /** From what has been polled so far. Clients and the belt are not polled: their traffic is their writes. */
  compose(query: PictureQuery, writers: Writers | undefined): Picture {
    const { monitor, informers } = this.parts;
    const census = this.counted();
    const { drawn, belt } = foldNodes(census, query);
    const clients = clientsOf(writers);
    const unpolledBodyOf = (user: string): string | undefined => {
      const node = nodeOfUser(user);
      if (node === undefined) return clients.includes(user) ? `client/${user}` : undefined;
      if (!drawn.some(({ name }) => name === node)) return belt && 'belt';
      return this.ofNodes.has(node) ? undefined : `node/${node}`;
    };
    const flows = [
      ...this.central.flatMap((one) => monitor.flowsOf(one, `instance/${one.unit}`)),
      ...drawn.flatMap(({ name }) => this.unitsOn(name).flatMap((one) => monitor.flowsOf(one, `node/${name}`))),
      ...writeFlows(writers, unpolledBodyOf),
    ];
    return {
      isLive: true,
      instances: this.central.map((one) => this.viewOf(one)),
      nodes: drawn.map((node) => ({ ...node, instances: this.unitsOn(node.name).map((one) => this.viewOf(one)) })),
      belt,
      totals: this.isListed ? census.totals : undefined,
      clients,
      flows: mergedFlows(flows),
      writers: busiest(writers),
      problem: informers.problem,
    };
  }

  private viewOf(unit: PlannedUnit): InstanceView {
    const view = this.parts.monitor.viewOf(unit);
    const pause = view.faults.length === 0 ? this.parts.pauseOf(unit.unit) : undefined;
    return pause && view.health === 'silent' ? { ...view, faults: [pause] } : view;
  }

  private unitsOn(node: string): readonly PlannedUnit[] {
    return this.ofNodes.get(node) ?? [];
  }

  private counted(): Census {
    this.census ??= takeCensus(this.nodes.lister.list(), this.pods.lister.list());
    return this.census;
  }
}
