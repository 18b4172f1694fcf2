import type { ApiObject } from '@orrery/api/objects';
import { errorMessage } from '@orrery/runtime';
import type { Health } from '../model/diagnosis.ts';
import { idKey, idOf, kindKey, type ObjectId } from '../model/object-id.ts';
import type { ClusterView } from '../view/cluster-view.ts';
import { type Finding, type Rule, unknown } from './rule.ts';

/** A finding, followed to its root cause. */
export interface Verdict {
  readonly object: ObjectId;
  readonly finding: Finding;
  readonly health: Health;
  /** Of the dependency that explains it. */
  readonly next?: Verdict | undefined;
  readonly isCauseKnown: boolean;
  /** Equal for verdicts with the same root cause. */
  readonly key: string;
  /** The number of verdicts in the chain. */
  readonly length: number;
}

/** Dependencies that are further away are not followed. */
const depthMax = 32;
const severity: Record<Health, number> = { problem: 3, progressing: 2, unknown: 1, healthy: 0 };

/** Runs the rules on each object at most once, so all of a cluster takes linear time. */
export class RootCauses {
  private readonly verdicts = new Map<ApiObject, readonly Verdict[]>();
  private readonly rulesByKind = new Map<string, readonly Rule[]>();

  constructor(
    private readonly view: ClusterView,
    private readonly rules: readonly Rule[],
  ) {}

  /** The worst comes first. Empty if no rule has anything to say. */
  of(object: ApiObject, depth = 0): readonly Verdict[] {
    const known = this.verdicts.get(object);
    if (known || depth > depthMax) return known ?? [];
    // A dependency that leads back here finds nothing, which ends the cycle.
    this.verdicts.set(object, []);
    const id = idOf(object);
    const verdicts = this.rulesOf(id)
      .flatMap((rule) => this.check(rule, object) ?? [])
      .map((finding) => this.follow(object, id, finding, depth))
      .sort((one, other) => rank(other) - rank(one));
    this.verdicts.set(object, verdicts);
    return verdicts;
  }

  /** For an object that is not in the view. */
  ofAbsent(id: ObjectId): Verdict {
    if (!this.view.isMissing(id)) return this.follow(undefined, id, unknown('NotListed', 'could not be read'), 0);
    const [finding] = this.rulesOf(id).flatMap((rule) => rule.checkMissing?.(id, this.view) ?? []);
    return this.follow(undefined, id, finding ?? unknown('NotFound', 'does not exist'), 0);
  }

  private rulesOf(id: ObjectId): readonly Rule[] {
    const key = kindKey(id);
    return this.rulesByKind.getOrInsertComputed(key, () =>
      this.rules.filter(({ kind }) => !kind || kindKey(kind) === key),
    );
  }

  private check(rule: Rule, object: ApiObject): ReturnType<Rule['check']> {
    try {
      return rule.check(object, this.view);
    } catch (error) {
      return unknown('Malformed', `cannot be diagnosed: it or a related object is malformed (${errorMessage(error)})`);
    }
  }

  private follow(object: ApiObject | undefined, id: ObjectId, finding: Finding, depth: number): Verdict {
    const next = this.worstOf(finding.dependsOn ?? [], depth + 1);
    const explainsProblem = next?.health === 'problem' && (next.isCauseKnown || !finding.cause);
    const explainsWait = next?.health === 'progressing' && finding.health === 'progressing' && !finding.cause;
    if (next && (explainsProblem || explainsWait))
      return { ...next, object: id, finding, next, length: next.length + 1 };
    const { health, cause, isSymptom } = finding;
    const key = object && health === 'problem' ? this.keyOf(object, finding) : '';
    const isCauseKnown = cause !== undefined || !isSymptom;
    const verdict = { object: id, finding, health, isCauseKnown, key, length: 1 };
    // A deadline has passed while a dependency is only slow.
    const isOverdue = health === 'problem' && !isCauseKnown && next?.health === 'progressing';
    return isOverdue ? { ...verdict, next, length: next.length + 1 } : verdict;
  }

  private worstOf(ids: readonly ObjectId[], depth: number): Verdict | undefined {
    let worst: Verdict | undefined;
    for (const id of ids) {
      const object = this.view.find(id);
      const verdict = object && this.of(object, depth)[0];
      if (!verdict || verdict.finding.isNote || verdict.length > depthMax) continue;
      if (verdict.health === 'problem' && verdict.isCauseKnown) return verdict;
      if (!worst || rank(verdict) > rank(worst)) worst = verdict;
    }
    return worst;
  }

  /** Replicas that fail alike share their root cause: the template. */
  private keyOf(object: ApiObject, { cause, reason }: Finding): string {
    if (cause) return `${cause.reason} ${cause.object ? idKey(cause.object) : cause.text}`;
    let source = object;
    for (const kind of ['Pod', 'ReplicaSet', 'Job']) {
      const owner = source.kind === kind ? this.view.controllerOf(source) : undefined;
      if (owner && owner.kind !== 'Node') source = owner;
    }
    return `${reason} ${idKey(idOf(source))}`;
  }
}

function rank({ health, isCauseKnown, finding }: Verdict): number {
  if (finding.isNote) return -1;
  return severity[health] + (health === 'problem' && isCauseKnown ? 1 : 0);
}
