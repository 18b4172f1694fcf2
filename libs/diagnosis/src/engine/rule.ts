import type { ApiObject } from '@orrery/api/objects';
import type { Evidence, Health, Statement } from '../model/diagnosis.ts';
import type { KindOf, ObjectId } from '../model/object-id.ts';
import type { ClusterView } from '../view/cluster-view.ts';

/** What a rule says about an object. With a cause, the sentence is `OBJECT TEXT because ROOT-CAUSE.`, so `text` is then only the symptom. */
export interface Finding extends Omit<Statement, 'object'> {
  readonly health: Health;
  /** The first of these objects that has a problem is the cause, and makes this a problem whatever `health` says. Those that do not exist are skipped. */
  readonly dependsOn?: readonly ObjectId[] | undefined;
  /** Replaces `text` when one of `dependsOn` is the cause. */
  readonly symptom?: string | undefined;
  /** A root cause that has no finding of its own, such as a missing object or a full quota. It applies unless `dependsOn` gives one. */
  readonly cause?: Statement | undefined;
  /** `text` is only a symptom: unless a cause is found, the sentence of a problem says that it is unknown, and other problems of the object come first. */
  readonly isSymptom?: boolean | undefined;
  /** A failure that has been overcome, such as an evicted pod that was replaced long ago. It is not listed. */
  readonly isPast?: boolean | undefined;
  /** Worth knowing, but no verdict: it is said only when the object is asked about. */
  readonly isNote?: boolean | undefined;
  /** A circumstance that ends the sentence, unless a problem of `dependsOn` is the cause. It changes no verdict. */
  readonly remark?: string | undefined;
  readonly evidence?: readonly Evidence[] | undefined;
}

/** What a rule recognises, as noun phrases for `docs/reference/diagnosis.md`. */
export type RuleDescription = {
  /** Replaces the kind's name, for a rule of many kinds: `any workload`. */
  readonly objects?: string;
  /** What `orrery why` lists. */
  readonly problems?: readonly string[];
  /** What it reports only for an object that is asked about. */
  readonly notes?: readonly string[];
} & ({ readonly problems: readonly string[] } | { readonly notes: readonly string[] });

/** All rules of an object run. The worst finding leads, and among equals the first. A rule that throws on a malformed object finds `unknown`. */
export interface Rule {
  /** Absent: every kind. */
  readonly kind?: KindOf | undefined;
  /** `undefined`: it has nothing to say. */
  check(object: ApiObject, view: ClusterView): Finding | readonly Finding[] | undefined;
  /** For an object that is asked about and does not exist. */
  checkMissing?(id: ObjectId, view: ClusterView): Finding | undefined;
}

/** A rule of `orrery why`. */
export interface DescribedRule extends Rule {
  readonly finds: RuleDescription;
}

export function ruleFor<T extends ApiObject = ApiObject>(
  kind: KindOf<T>,
  finds: RuleDescription,
  check: (object: T, view: ClusterView) => Finding | readonly Finding[] | undefined,
): DescribedRule {
  return { kind, finds, check };
}

type Details = Omit<Finding, 'health' | 'reason' | 'text'>;

const findingOf =
  (health: Health) =>
  (reason: string, text: string, details?: Details): Finding => ({ ...details, health, reason, text });

export const healthy = findingOf('healthy');
export const progressing = findingOf('progressing');
export const problem = findingOf('problem');
export const unknown = findingOf('unknown');

export function note(reason: string, text: string, details?: Details): Finding {
  return healthy(reason, text, { ...details, isNote: true });
}
