import { type KubernetesVersion, parseKubernetesVersion } from '@orrery/api/basics';
import {
  type ApiObject,
  type Event,
  encodeObject,
  parseApiVersion,
  type ReleaseChoice,
  SimulatedPodRule,
} from '@orrery/api/objects';
import {
  importPlaceholderAnnotation,
  importRecordAnnotation,
  simulatedPodRuleDefinition,
} from '@orrery/api/simulation';
import { formatTime, type Milliseconds } from '@orrery/runtime';
import type { Snapshot } from '../snapshot/snapshot-file.ts';
import { coverageOf } from './coverage.ts';
import { blankEnv, blankSecrets, disableWebhooks, webhookKinds } from './disarm.ts';
import { latestTime } from './dump-time.ts';
import { failureRules, holdUnschedulable } from './failure-rules.ts';
import { ImportDecoder } from './import-decoder.ts';
import {
  ImportError,
  type ImportedObjects,
  Notes,
  objectsOf,
  objectText,
  type SourceFacts,
  type SourceObject,
} from './imported-object.ts';
import { isBootstrapObject, isKindLeftOut } from './left-out.ts';
import { currentApiVersion, upgraded } from './old-objects.ts';
import { openQuestions } from './open-questions.ts';
import { Original } from './original.ts';
import { placeholderDefinitions } from './placeholder-definitions.ts';
import { placeholderNodes, placeholderOwners } from './placeholder-owners.ts';
import { exceededQuotas, namespaceNamed, type Placeholder, placeholdersFor } from './placeholders.ts';
import { simulateNodes } from './simulate-nodes.ts';
import { nearestServed, sourceVersionOf } from './source-version.ts';
import { steadyUsageRules } from './steady-usage.ts';
import { dropMissingOwners, separateUids, uidFor } from './uids.ts';

/** How a dump becomes a snapshot. */
export interface ImportOptions extends ReleaseChoice {
  /** Copies the values of Secrets and of environment variables. Default: placeholders. */
  readonly keepSecrets?: boolean | undefined;
  /** Copies only the values of environment variables. */
  readonly keepEnv?: boolean | undefined;
  /** Also APIServices and conversion webhooks. */
  readonly keepWebhooks?: boolean | undefined;
  /** Lets `ClusterSnapshot.fromDump` skip invalid objects and unreadable files. The command always does, and reports them. */
  readonly partial?: boolean | undefined;
}

export interface ImportReport {
  readonly objects: number;
  readonly nodes: number;
  readonly pods: number;
  /** What the copy serves. */
  readonly kubernetesVersion: KubernetesVersion;
  /** The original's, where the input shows it. */
  readonly sourceVersion: string | undefined;
  /** How the copy differs from the input, and in how many objects: `{ 'Node placeholders added': 3 }`. */
  readonly changes: Readonly<Record<string, number>>;
  /** The files and objects that were skipped, each with its error. */
  readonly invalid: readonly string[];
  /** The questions that the copy cannot answer, each with the reason. */
  readonly unanswerable: readonly string[];
}

const nodesMax = 5_000;
const leftOut = 'Normal Events, Leases and bootstrap objects left out';
const serviceCidrKey = '/registry/networking.k8s.io/servicecidrs/_/';

/** The snapshot of a simulated copy. The same input gives the same one. Throws `ImportError`. */
export function planImport(
  sources: readonly SourceObject[],
  options: ImportOptions = {},
  facts: SourceFacts = {},
): { snapshot: Snapshot; report: ImportReport } {
  const sourceVersion = sourceVersionOf(sources, facts.version);
  const kubernetesVersion =
    options.kubernetesVersion === undefined
      ? nearestServed(sourceVersion)
      : parseKubernetesVersion(options.kubernetesVersion);
  const { snapshot, report } = new ImportPlan({ ...options, kubernetesVersion }, facts).make(sources);
  return { snapshot, report: { kubernetesVersion, sourceVersion, ...report } };
}

/** The first few, indented, and without the control characters that an input may have. */
export function problemLines(problems: readonly string[], shownMax = 10): string[] {
  const more = problems.length > shownMax ? [`and ${problems.length - shownMax} more`] : [];
  return [...problems.slice(0, shownMax), ...more].map((line) => `  ${line.replace(/\p{Cc}+/gu, ' ').slice(0, 600)}`);
}

class ImportPlan {
  private readonly objects: ImportedObjects = new Map();
  private readonly notes = new Notes();
  private readonly decoder: ImportDecoder;
  private readonly invalid: string[];
  /** Kinds of which the input has objects that the copy does not get. */
  private readonly incomplete = new Set<string>();
  private timeMs: Milliseconds = 0;

  constructor(
    private readonly options: ImportOptions,
    private readonly facts: SourceFacts,
  ) {
    this.decoder = new ImportDecoder(this.notes, options);
    this.invalid = [...(facts.unreadable ?? [])];
  }

  make(sources: readonly SourceObject[]) {
    const { objects, notes, options, invalid } = this;
    const original = this.read(sources);
    this.complete(original);
    this.keepBehaviour(original);
    const { timeMs } = original;
    const nodes = simulateNodes(objects, formatTime(timeMs), notes);
    if (nodes.length > nodesMax) throw new ImportError(`the input has ${nodes.length} nodes; the limit is ${nodesMax}`);
    const stored = [...objects].map(([key, object]) => ({ key, value: encodeObject(object), modRevision: 0 }));
    const sizes = { objects: objects.size, nodes: objectsOf(objects, 'core/nodes').length, pods: original.pods.length };
    const origin = { kind: 'import', user: '', subject: 'a dump' };
    return {
      snapshot: { timeMs, nodes, objects: stored, kubernetesVersion: options.kubernetesVersion, origin },
      report: { ...sizes, changes: Object.fromEntries(notes.counts), invalid, unanswerable: openQuestions(original) },
    };
  }

  private read(sources: readonly SourceObject[]): Original {
    const { objects, notes, options, facts } = this;
    const kept = sources
      .filter((source) => this.isKept(source))
      .map(({ object, origin }) => ({ object: upgraded(object, notes), origin }));
    const { definitions = [], others = [] } = Object.groupBy(kept, ({ object }) =>
      object.kind === 'CustomResourceDefinition' ? 'definitions' : 'others',
    );
    for (const source of definitions) this.add(source);
    const guessed = placeholderDefinitions(others.filter(({ object }) => this.decoder.needsDefinition(object)));
    for (const definition of guessed) this.addPlaceholder(definition);
    if (guessed.length > 0) this.incomplete.add('CustomResourceDefinition');
    for (const source of others) this.add(source);
    if (!options.keepSecrets) blankSecrets(objects, notes);
    if (!options.keepSecrets && !options.keepEnv) blankEnv(objects, notes);
    if (!options.keepWebhooks) disableWebhooks(objects, notes);
    this.throwProblems();
    separateUids(objects, notes);
    this.timeMs = latestTime(objects, sources) + 1000;
    const all = sources.map(({ object }) => object as ApiObject);
    const hasSystemPods = all.some(({ kind, metadata }) => kind === 'Pod' && metadata?.namespace === 'kube-system');
    const incomplete = new Set([...this.incomplete, 'Lease', ...(options.keepWebhooks ? [] : webhookKinds)]);
    return new Original(objects, coverageOf(all, facts.listed, incomplete), this.timeMs, { ...facts, hasSystemPods });
  }

  /** Adds what the objects need, and the record of what the input covered. */
  private complete(original: Original): void {
    for (const owner of [...placeholderNodes(original), ...placeholderOwners(original)]) this.addPlaceholder(owner);
    dropMissingOwners(this.objects, this.notes);
    // One by one: a PVC that is added here needs a PV in turn.
    for (const placeholder of placeholdersFor(original)) this.addPlaceholder(placeholder);
    this.create(namespaceNamed('kube-system'));
    const { metadata } = this.objects.get('/registry/core/namespaces/_/kube-system') as ApiObject;
    // A copy of a copy knows no more than that did.
    metadata.annotations = { [importRecordAnnotation]: JSON.stringify(original.record), ...metadata.annotations };
  }

  private keepBehaviour(original: Original): void {
    holdUnschedulable(original, this.notes);
    for (const quota of exceededQuotas(original)) this.create(quota, 'ResourceQuotas rebuilt from their rejections');
    const [usage, failures] = [steadyUsageRules(this.objects), failureRules(original, this.notes)];
    if (usage.length + failures.length === 0) return;
    const type = { apiVersion: 'apiextensions.k8s.io/v1', kind: 'CustomResourceDefinition' };
    this.create({ ...type, ...simulatedPodRuleDefinition, status: { storedVersions: [SimulatedPodRule.version] } });
    for (const rule of usage) this.create(rule, 'SimulatedPodRules that keep autoscaled pods at their target');
    for (const rule of failures) this.create(rule, 'SimulatedPodRules that keep containers failing');
  }

  private isKept({ object }: SourceObject): boolean {
    const { group = '' } = parseApiVersion(object.apiVersion) ?? {};
    const isLeftOut = isKindLeftOut(group, object.kind);
    if (isLeftOut && object.kind !== 'Event') this.incomplete.add(object.kind);
    if (!isLeftOut && (group !== '' || object.kind !== 'Event' || (object as Event).type === 'Warning')) return true;
    this.notes.add(leftOut);
    return false;
  }

  private add({ object: source, origin }: SourceObject): void {
    try {
      const { key, object } = this.decoder.decode(source);
      for (const owner of object.metadata.ownerReferences ?? []) owner.apiVersion = currentApiVersion(owner);
      if (isBootstrapObject(object)) this.notes.add(leftOut);
      else if (key !== `${serviceCidrKey}kubernetes`) this.objects.set(key, object);
      else this.objects.set(`${serviceCidrKey}imported`, renamed(object, 'imported'));
    } catch (error) {
      if (!(error instanceof ImportError)) throw error;
      this.notes.add(`unknown or invalid ${source.kind} objects skipped`);
      if (source.kind === 'Event') return;
      this.invalid.push(`${origin}: ${objectText(source as ApiObject)}: ${error.message}`);
      this.incomplete.add(source.kind);
    }
  }

  private addPlaceholder({ metadata, ...rest }: Placeholder): void {
    const annotations = { ...metadata.annotations, [importPlaceholderAnnotation]: 'true' };
    this.create({ ...rest, metadata: { ...metadata, annotations } }, `${rest.kind} placeholders added`);
  }

  /** Unless it exists. */
  private create({ metadata, ...rest }: Placeholder, note?: string): void {
    const uid = metadata.uid ?? uidFor(rest.kind, metadata.namespace, metadata.name);
    const draft = { ...rest, metadata: { ...metadata, uid, creationTimestamp: formatTime(this.timeMs) } };
    try {
      const { key, object } = this.decoder.decode(JSON.parse(JSON.stringify(draft)));
      if (this.objects.has(key)) return;
      this.objects.set(key, object);
      if (note) this.notes.add(note);
    } catch (error) {
      // A pod may name what cannot exist, and then waits as in the original.
      if (!(error instanceof ImportError)) throw error;
    }
  }

  private throwProblems(): void {
    const { invalid, objects, options } = this;
    if (objects.size === 0)
      throw new ImportError(['the input has no objects to import', ...problemLines(invalid)].join('\n'));
    if (invalid.length === 0 || options.partial) return;
    throw new ImportError(
      ['nothing was imported:', ...problemLines(invalid), 'With partial: true, these are skipped.'].join('\n'),
    );
  }
}

function renamed(object: ApiObject, name: string): ApiObject {
  return { ...object, metadata: { ...object.metadata, name } };
}
