import { type FieldError, forbiddenField, invalidValue } from '@orrery/api';
import { CelEnvironment, type CompiledExpression, valueCountMax } from '@orrery/cel';
import { internalRule } from '../schema/internal-form.ts';
import {
  celSchemaOf,
  childPath,
  isEmbedded,
  itemsOf,
  keyPath,
  type Schema,
  valueSchemaOf,
  valuesOf,
} from '../schema/schema-node.ts';
import { compileRules } from './compiled-rules.ts';

/** Upstream's limits for estimates in cel-go's units: of one rule, and of all rules of a schema. */
const ruleCostMax = 10_000_000;
const schemaCostMax = 100_000_000;
/** Of the rules that make a schema too expensive, this many are named: those with at least a hundredth of what all may cost. */
const expensiveMax = 4;
const expensiveCostMin = schemaCostMax / 100;

const untypedText =
  'internal error: failed to construct type information for x-kubernetes-validations rules: unable to convert structural schema to CEL declarations';

interface Cost {
  readonly path: string;
  readonly cost: number;
}

/** Where a node stands in the schema. */
interface Place {
  readonly path: string;
  /** How often the node can occur in one object; `undefined` where nothing but the size of a request bounds it. */
  readonly count: number | undefined;
  /** The part of the schema above it whose old and new values cannot be told apart. */
  readonly uncorrelatable: string | undefined;
}

/**
 * Do all rules of a schema compile, and are they cheap enough? Parts of the schema with findings of their own are left out: what expressions see
 * of them is not known.
 */
export function validateRules(
  schema: Schema,
  path: string,
  findings: readonly FieldError[] = [],
  environment = CelEnvironment.kubernetes,
): FieldError[] {
  const validation = new RuleValidation(findings, environment);
  validation.node(schema, { path, count: 1, uncorrelatable: undefined }, true);
  return [...validation.errors, ...validation.totalErrors(path)];
}

class RuleValidation {
  readonly errors: FieldError[] = [];
  private readonly costs: Cost[] = [];

  /** Sorted. */
  private readonly faultyFields: readonly string[];

  constructor(
    findings: readonly FieldError[],
    private readonly environment: CelEnvironment,
  ) {
    this.faultyFields = findings.map(({ field }) => field).sort();
  }

  node(schema: Schema, place: Place, isRoot: boolean): void {
    const { path, uncorrelatable } = place;
    const count = times(place.count, entriesMax(schema));
    for (const [name, property] of Object.entries(schema.properties ?? {})) {
      this.node(property, { path: keyPath(childPath(path, 'properties'), name), count, uncorrelatable }, false);
    }
    const values = valueSchemaOf(schema);
    if (values) this.node(values, { path: childPath(path, 'additionalProperties'), count, uncorrelatable }, false);
    const items = itemsOf(schema);
    if (items) {
      const isMapList = schema['x-kubernetes-list-type'] === 'map';
      const correlated = uncorrelatable ?? (isMapList ? undefined : path);
      this.node(items, { path: childPath(path, 'items'), count, uncorrelatable: correlated }, false);
    }
    if (!startsAny(path, this.faultyFields)) this.rules(schema, place, isRoot);
  }

  totalErrors(path: string): FieldError[] {
    const total = this.costs.reduce((sum, { cost }) => sum + cost, 0);
    if (total <= schemaCostMax) return [];
    const expensive = this.costs
      .filter(({ cost }) => cost >= expensiveCostMin)
      .sort((a, b) => b.cost - a.cost)
      .slice(0, expensiveMax);
    const detail = 'contributed to estimated rule cost total exceeding cost limit for entire OpenAPIv3 schema';
    const subject = 'x-kubernetes-validations estimated rule cost total for entire OpenAPIv3 schema';
    return [
      ...expensive.map((cost) => forbiddenField(cost.path, detail)),
      forbiddenField(path, costText(subject, total, schemaCostMax)),
    ];
  }

  private rules(schema: Schema, { path, count, uncorrelatable }: Place, isRoot: boolean): void {
    const rules = compileRules(schema, isRoot, this.environment);
    if (rules.length === 0 && schema['x-kubernetes-validations']?.length)
      this.errors.push({ type: 'internal', field: childPath(path, 'x-kubernetes-validations'), detail: untypedText });
    for (const [i, compiled] of rules.entries()) {
      const at = `${childPath(path, 'x-kubernetes-validations')}[${i}]`;
      const { rule, program, problem, message, messageProblem, usesOldSelf } = compiled;
      const occurrences = count ?? valueCountMax(celSchemaOf(schema), isRoot || isEmbedded(schema));
      this.cost(program, occurrences, `${at}.rule`, 'estimated rule cost');
      if (problem !== undefined) this.errors.push(invalidValue(`${at}.rule`, internalRule(rule), problem));
      if (messageProblem !== undefined) {
        this.errors.push(invalidValue(`${at}.messageExpression`, internalRule(rule), messageProblem));
      }
      this.cost(message, 1, `${at}.messageExpression`, 'estimated messageExpression cost');
      if (usesOldSelf && uncorrelatable !== undefined) {
        const detail = `oldSelf cannot be used on the uncorrelatable portion of the schema within ${uncorrelatable}`;
        this.errors.push(invalidValue(`${at}.rule`, rule.rule, detail));
      } else if (!usesOldSelf && rule.optionalOldSelf !== undefined) {
        const detail = 'may not be set if oldSelf is not used in rule';
        this.errors.push(invalidValue(`${at}.optionalOldSelf`, rule.optionalOldSelf, detail));
      }
    }
  }

  private cost(program: CompiledExpression | undefined, occurrences: number, path: string, subject: string): void {
    if (!program) return;
    const { max } = program.estimateCost();
    const cost = max === 0 ? 0 : max * occurrences;
    if (cost > ruleCostMax) this.errors.push(forbiddenField(path, costText(subject, cost, ruleCostMax)));
    this.costs.push({ path, cost });
  }
}

function times(count: number | undefined, countMax: number | undefined): number | undefined {
  return count === undefined || countMax === undefined ? undefined : count * Math.max(0, countMax);
}

/** Does one of the sorted texts begin with `start`? */
function startsAny(start: string, sorted: readonly string[]): boolean {
  let [low, high] = [0, sorted.length];
  while (low < high) {
    const middle = (low + high) >> 1;
    if ((sorted[middle] ?? '') < start) low = middle + 1;
    else high = middle;
  }
  return sorted[low]?.startsWith(start) ?? false;
}

/** How many values a list or map has at most; what else has fields has each once. */
function entriesMax(schema: Schema): number | undefined {
  if (schema.type === 'array') return schema.maxItems;
  return schema.type === 'object' && valuesOf(schema) !== undefined ? schema.maxProperties : 1;
}

function costText(subject: string, cost: number, costMax: number): string {
  const factor = cost / costMax;
  // Go rounds a tie to the even digit.
  const toEven = factor % 1 === 0.25 ? factor - 0.05 : factor;
  const shown = factor > 100 ? 'more than 100x' : factor < 1.5 ? `${factor.toFixed(6)}x` : `${toEven.toFixed(1)}x`;
  return `${subject} exceeds budget by factor of ${shown} (try simplifying the rule, or adding maxItems, maxProperties, and maxLength where arrays, maps, and strings are declared)`;
}
