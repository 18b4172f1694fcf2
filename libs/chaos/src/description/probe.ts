import { parseLabelSelector } from '@orrery/api/objects';
import { field } from '@orrery/operator';
import { ChaosError, messageOf } from './chaos-error.ts';
import { checkDurations, durationField, textField } from './check-value.ts';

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
} as const;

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
  service: textField('leader: only the instance that holds the Lease of this service writes to the API.'),
  namespace: textField("Of the Deployment or the pods. Default: the experiment's own."),
  tolerate: durationField(
    'How long it may fail in a row. Default: 0s for url, command, prometheus and budget, else until recovery ends.',
  ),
});

/** One check of an experiment's steady state. */
export type Probe = (typeof probeField)['types']['written'];

/** For a probe that fits its schema. Throws `ChaosError`. */
export function checkProbe(probe: Probe, path: string): void {
  const { kind, url, podLabels = '', tolerate } = probe;
  const needed: readonly (keyof Probe)[] = needs[kind];
  const missing = needed.find((name) => probe[name] === undefined);
  const surplus = Object.values(needs)
    .flat()
    .find((name) => probe[name] !== undefined && !needed.includes(name));
  try {
    if (missing) throw new ChaosError(`${kind} needs ${missing}`);
    if (surplus) throw new ChaosError(`${kind} takes no ${surplus}`);
    if (url !== undefined && !(/^https?:\/\//.test(url) && URL.canParse(url))) {
      throw new ChaosError(`"${url}" is no http:// or https:// URL`);
    }
    if (probe.command && !probe.command[0]) throw new ChaosError('command is empty');
    parseLabelSelector(podLabels);
    checkDurations({ tolerate }, 0);
  } catch (cause) {
    throw new ChaosError(`${path}: ${messageOf(cause)}`, { cause });
  }
}
