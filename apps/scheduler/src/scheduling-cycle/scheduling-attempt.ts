import type { Random } from '@orrery/runtime';
import type { NodeInfo, PodInfo } from '../cluster-cache/node-info.ts';
import {
  accepted,
  type FailedAttempt,
  forGood,
  type Plugin,
  type PodOpinion,
  type Rejection,
  reasonOf,
  type WhatIf,
} from '../framework/plugin.ts';
import { PluginError } from '../framework/plugin-error.ts';
import { type EnabledPlugin, type ExtensionPoint, everywhere } from '../framework/profile.ts';
import { failureMessage } from './failure-message.ts';
import { nodesToFind } from './nodes-to-find.ts';

/** An opinion with whose it is. */
export interface NamedOpinion {
  readonly name: string;
  readonly weight: number;
  readonly opinion: PodOpinion;
  /** Where it is asked. */
  readonly points: ReadonlySet<ExtensionPoint>;
}

export interface AttemptOptions {
  /** The node with which the search begins. */
  readonly startAt?: number;
  readonly percentageOfNodesToScore?: number;
  /** Pods of at least this one's priority that are expected on the node soon: it has to fit beside them. */
  readonly nominatedTo?: (node: string) => readonly PodInfo[];
}

/** A pod meets the nodes once: which ones take it, which one is best, and why others do not. Changes nothing but itself. */
export class SchedulingAttempt implements FailedAttempt {
  readonly opinions: readonly NamedOpinion[];
  /** How many nodes were looked at. */
  examined = 0;
  readonly refusedBy: string | undefined;
  /** Names of the plugins that have turned the pod down on any node. */
  readonly rejectedBy = new Set<string>();
  private readonly filters: readonly NamedOpinion[];
  private readonly rejections = new Map<NodeInfo, readonly Rejection[]>();
  /** Asked before pods are evicted, where others than plugins have a say. */
  reviewVictims?: NonNullable<FailedAttempt['reviewVictims']>;
  withdraw?: NonNullable<FailedAttempt['withdraw']>;
  /** Why no node comes into question at all. */
  private refusal: Rejection | undefined;
  /** What holds for nodes that were not asked. */
  private otherwise: readonly Rejection[] = accepted;

  constructor(
    readonly pod: PodInfo,
    readonly nodes: readonly NodeInfo[],
    plugins: readonly EnabledPlugin[],
    private readonly options: AttemptOptions = {},
  ) {
    const opinions: NamedOpinion[] = [];
    for (const { plugin, weight, points = everywhere } of plugins) {
      const opinion = considered(plugin, pod, nodes);
      if (opinion === undefined) continue;
      opinions.push({ name: plugin.name, weight, opinion, points });
      if (opinion.rejection === undefined || !points.has('preFilter')) continue;
      this.refusal = opinion.rejection;
      this.refusedBy = plugin.name;
      this.rejectedBy.add(plugin.name);
      break;
    }
    this.opinions = opinions;
    this.filters = opinions.filter(({ points, opinion }) => opinion.filter && points.has('filter'));
  }

  /** A plugin has turned the pod down before any node was looked at. */
  get isRefused(): boolean {
    return this.refusal !== undefined;
  }

  /** Nodes that take the pod: enough of them to choose well. */
  findNodes(): NodeInfo[] {
    if (this.refusal !== undefined) return [];
    const preferred = this.nominatedNode();
    if (preferred !== undefined) return [preferred];
    const nodes = this.nodesInQuestion();
    const wanted = nodesToFind(nodes.length, this.options.percentageOfNodesToScore);
    const startAt = this.options.startAt ?? 0;
    const feasible: NodeInfo[] = [];
    let examined = 0;
    for (; examined < nodes.length && feasible.length < wanted; examined += 1) {
      const node = nodes[(startAt + examined) % nodes.length] as NodeInfo;
      const reasons = this.ask(node);
      if (reasons.length === 0) feasible.push(node);
      else this.rejections.set(node, reasons);
    }
    this.examined = examined;
    return feasible;
  }

  /** The sum of all plugins' weighted scores for each of the nodes. */
  scores(nodes: readonly NodeInfo[]): number[] {
    const totals = nodes.map(() => 0);
    for (const { name, weight, opinion, points } of this.opinions) {
      if (weight === 0 || opinion.score === undefined || !points.has('score')) continue;
      addScores(name, opinion, weight, nodes, totals);
    }
    return totals;
  }

  /** The best of the nodes; among equals chance decides. `extra` counts beside the plugins' scores. */
  best(nodes: readonly NodeInfo[], random: Random, extra?: (node: NodeInfo) => number): NodeInfo {
    const [only] = nodes;
    if (only !== undefined && nodes.length === 1) return only;
    const plain = this.scores(nodes);
    const totals = extra ? plain.map((total, index) => total + extra(nodes[index] as NodeInfo)) : plain;
    let top = Number.NEGATIVE_INFINITY;
    for (const total of totals) if (total > top) top = total;
    const winners = nodes.filter((_, index) => totals[index] === top);
    return winners[random.integer(winners.length)] as NodeInfo;
  }

  /** A part outside the plugins turns a node down. */
  reject(node: NodeInfo, by: string, reasons: readonly Rejection[]): void {
    this.rejections.set(node, reasons);
    this.rejectedBy.add(by);
  }

  rejectionsOf(node: NodeInfo): readonly Rejection[] {
    if (this.refusal !== undefined) return [this.refusal];
    return this.rejections.get(node) ?? this.otherwise;
  }

  /** `0/3 nodes are available: 1 Insufficient cpu, 2 node(s) were unschedulable.`, reasons in alphabetical order as upstream has them. */
  failureMessage(): string {
    const head = `0/${this.nodes.length} nodes are available:`;
    if (this.refusal !== undefined) return `${head} ${reasonOf(this.refusal)}.`;
    return failureMessage(this.nodes.length, this.rejections.values(), this.otherwise);
  }

  whatIf(node: NodeInfo): WhatIf {
    const copy = node.copy();
    const counting = this.opinions.filter(({ opinion }) => opinion.podAdded ?? opinion.podRemoved);
    const undo: (() => void)[] = [];
    const add = (other: PodInfo): void => {
      copy.add(other);
      for (const { opinion } of counting) opinion.podAdded?.(other, copy);
    };
    const remove = (other: PodInfo): void => {
      copy.remove(other.uid);
      for (const { opinion } of counting) opinion.podRemoved?.(other, copy);
    };
    return {
      node: copy,
      add: (other) => {
        add(other);
        undo.push(() => remove(other));
      },
      remove: (other) => {
        remove(other);
        undo.push(() => add(other));
      },
      rejections: () => this.ask(copy),
      close: () => {
        while (undo.length > 0) undo.pop()?.();
      },
    };
  }

  /** A pod that made room for itself goes there, if it can. */
  private nominatedNode(): NodeInfo | undefined {
    const name = this.pod.pod.status?.nominatedNodeName;
    if (!name) return undefined;
    const node = this.nodes.find((one) => one.name === name);
    return node !== undefined && this.ask(node).length === 0 ? node : undefined;
  }

  private nodesInQuestion(): readonly NodeInfo[] {
    const byName = this.opinions.filter(({ points, opinion }) => opinion.nodeNames && points.has('preFilter'));
    if (byName.length === 0) return this.nodes;
    const names = byName.map(({ name }) => name).sort();
    for (const name of names) this.rejectedBy.add(name);
    this.otherwise = forGood(`node(s) didn't satisfy plugin(s) [${names.join(' ')}]`);
    return this.nodes.filter(({ name }) => byName.every(({ opinion }) => opinion.nodeNames?.has(name)));
  }

  /** Beside the pods that are expected there, and without them: they may never come, but the pod may need them. */
  private ask(node: NodeInfo): readonly Rejection[] {
    const nominated = this.options.nominatedTo?.(node.name) ?? [];
    if (nominated.length > 0) {
      const trial = this.whatIf(node);
      for (const other of nominated) if (!trial.node.has(other.uid)) trial.add(other);
      const reasons = this.askFilters(trial.node);
      trial.close();
      if (reasons.length > 0) return reasons;
    }
    return this.askFilters(node);
  }

  /** The first plugin that objects decides; its reasons are what users read. */
  private askFilters(node: NodeInfo): readonly Rejection[] {
    let asked = '';
    try {
      for (const { name, opinion } of this.filters) {
        asked = name;
        const reasons = opinion.filter?.(node) ?? accepted;
        if (reasons.length > 0) {
          this.rejectedBy.add(name);
          return reasons;
        }
      }
    } catch (error) {
      throw new PluginError(asked, 'Filter', error);
    }
    return accepted;
  }
}

function considered(plugin: Plugin, pod: PodInfo, nodes: readonly NodeInfo[]): PodOpinion | undefined {
  try {
    return plugin.consider?.(pod, nodes);
  } catch (error) {
    throw new PluginError(plugin.name, 'PreFilter', error);
  }
}

/** Adds a plugin's scores to the totals of the nodes. */
function addScores(
  plugin: string,
  opinion: PodOpinion,
  weight: number,
  nodes: readonly NodeInfo[],
  totals: number[],
): void {
  try {
    opinion.preScore?.(nodes);
    const scores = opinion.normalize?.(nodes.map((node) => opinion.score?.(node) ?? 0));
    for (let index = 0; index < totals.length; index += 1) {
      const score = scores ? scores[index] : opinion.score?.(nodes[index] as NodeInfo);
      totals[index] = (totals[index] as number) + (score as number) * weight;
    }
  } catch (error) {
    throw new PluginError(plugin, 'Score', error);
  }
}
