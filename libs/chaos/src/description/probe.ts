import { parseLabelSelector } from '@orrery/api/objects';
import { field } from '@orrery/operator';
import { ChaosError, messageOf } from './chaos-error.ts';
import { checkDurations, durationField, textField } from './check-value.ts';
import { compileProbe } from './probe-expressions.ts';

/** The fields that each kind of probe needs. */
const needs = {
  url: ['url'],
  command: ['command'],
  prometheus: ['url', 'query'],
  rollout: ['deployment'],
  budget: ['podLabels', 'minAvailable'],
  writes: [],
  leader: ['service'],
  nodes: [],
  services: [],
  replacement: ['podLabels'],
  object: ['resource'],
  request: ['message'],
  event: ['message'],
} as const;

const ofMessages = ['data', 'dataExpression', 'resource', 'name', 'labels'] as const;
/** The fields that it may have besides. */
const allows: Partial<Record<keyof typeof needs, readonly (keyof Probe)[]>> = {
  object: ['name', 'labels', 'condition', 'expression'],
  request: [...ofMessages, 'expression'],
  event: [...ofMessages, 'service'],
};

export const probeField = field.object({
  kind: field.enum(Object.keys(needs) as (keyof typeof needs)[]).describe('What is asked.'),
  url: textField('url: answers GET with a status below 400. prometheus: the base URL of the server.', 2048),
  command: field
    .array(field.string({ maxLength: 4096 }), { maxItems: 100 })
    .optional()
    .describe('command: a binary and its arguments, without a shell; it exits with 0.'),
  query: textField('prometheus: this PromQL expression returns a sample, or a scalar other than 0.', 4096),
  deployment: textField('rollout: all replicas of this Deployment are up to date and available.'),
  podLabels: textField(
    'budget: the pods that count. replacement: the pods of which one is deleted whenever all are ready.',
  ),
  minAvailable: field.integer({ minimum: 1, maximum: 100_000 }).optional().describe('budget: so many are ready.'),
  service: textField(
    'leader: only the instance that holds the Lease of this service writes to the API. event: only this consumer counts.',
  ),
  resource: textField('object: the resource, spelled as for kubectl. request, event: that of the objects in its CEL.'),
  name: textField('Selects one object, which is `object` in CEL, or null. Without it, CEL has the list `objects`.'),
  labels: textField('Selects the objects with these labels. Default: all.'),
  condition: textField('object: each has this condition for its current generation: Ready, or Degraded=False.'),
  expression: textField('object, request: this CEL expression is true. That of a request also has `response`.', 4096),
  message: textField('request, event: the pattern, as NAME.KEY.'),
  data: field.json<Record<string, unknown>>().optional().describe("request, event: the message, in protobuf's JSON."),
  dataExpression: textField('request, event: a CEL map of further fields of the message.', 4096),
  namespace: textField("Of the objects, the Deployment or the pods. Default: the experiment's own."),
  within: durationField('It need not hold at first, and must come true within this time after the last change.'),
  tolerate: durationField(
    'How long it may fail in a row. Default: 0s for url, command, prometheus and budget, else until recovery ends.',
  ),
});

/** One check of an experiment's steady state. */
export type Probe = (typeof probeField)['types']['written'];

/** For a probe that fits its schema. Throws `ChaosError`. */
export function checkProbe(probe: Probe, path: string): void {
  const { kind, url, podLabels = '', labels = '', tolerate, within } = probe;
  const needed: readonly (keyof Probe)[] = needs[kind];
  const missing = needed.find((name) => probe[name] === undefined);
  const surplus = [...Object.values(needs), ...Object.values(allows)]
    .flat()
    .find((name) => probe[name] !== undefined && !needed.includes(name) && !allows[kind]?.includes(name));
  try {
    if (missing) throw new ChaosError(`${kind} needs ${missing}`);
    if (surplus) throw new ChaosError(`${kind} takes no ${surplus}`);
    if (url !== undefined && !(/^https?:\/\//.test(url) && URL.canParse(url))) {
      throw new ChaosError(`"${url}" is no http:// or https:// URL`);
    }
    if (probe.command && !probe.command[0]) throw new ChaosError('command is empty');
    for (const selector of [podLabels, labels]) parseLabelSelector(selector);
    checkDurations({ tolerate }, 0);
    checkDurations({ within }, 1);
    checkSelection(probe);
    compileProbe(probe);
  } catch (cause) {
    throw new ChaosError(`${path}: ${messageOf(cause)}`, { cause });
  }
}

function checkSelection({ kind, resource, name, labels, condition, expression }: Probe): void {
  if (name !== undefined && labels !== undefined) throw new ChaosError('give name or labels, not both');
  if (resource === undefined && (name ?? labels) !== undefined) throw new ChaosError('name and labels need resource');
  if (kind === 'object' && (condition ?? expression) === undefined)
    throw new ChaosError('object needs condition or expression');
  if (condition !== undefined && !/^[^=\s]+(=(True|False|Unknown))?$/i.test(condition))
    throw new ChaosError(`condition must be a type, such as Ready, or TYPE=False, not "${condition}"`);
}
