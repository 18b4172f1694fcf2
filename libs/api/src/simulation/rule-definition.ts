import type { CustomResourceDefinition } from '../generated/kinds.ts';
import type { Draft } from '../resource/resource-type.ts';
import type { ProbeFailures, ScriptedWaiting } from './scripted-failures.ts';
import type { ExecResponse, HttpResponse } from './scripted-responses.ts';
import { type SimulatedPodMatch, SimulatedPodRule, type SimulatedPodRuleSpec } from './simulated-pod-rule.ts';

type Schema = Readonly<Record<string, unknown>>;

const text = (description: string, more?: Schema): Schema => ({ type: 'string', description, ...more });
const flag = (description: string): Schema => ({ type: 'boolean', description });
const integer = (description: string, minimum: number, maximum: number): Schema => ({
  type: 'integer',
  description,
  minimum,
  maximum,
});
const list = (description: string, items: Schema): Schema => ({ type: 'array', description, items, maxItems: 100 });
/** Typed, so that the schema has the fields of `T` and no others. */
const object = <T>(description: string, properties: Record<keyof T, Schema>, ...required: (keyof T)[]): Schema => ({
  type: 'object',
  description,
  properties,
  ...(required.length > 0 && { required }),
});

const durationPattern = '([0-9]{1,9}([.][0-9]+)?(ms|s|m|h))+';
const duration = (description: string) => text(description, { pattern: `^${durationPattern}$` });
const durationOrNever = (description: string) => text(description, { pattern: `^(never|${durationPattern})$` });
const quantity = (description: string): Schema => ({
  description,
  'x-kubernetes-int-or-string': true,
  pattern: '^[0-9]{1,15}([.][0-9]+)?(m|k|[MGT]|[KMGT]i)?$',
});

const labelSelector = object('As in a Deployment.', {
  matchLabels: { type: 'object', additionalProperties: { type: 'string' } },
  matchExpressions: list(
    'All must hold.',
    object(
      'A requirement on one label.',
      {
        key: text('The label.'),
        operator: text('How it relates to the values.', { enum: ['In', 'NotIn', 'Exists', 'DoesNotExist'] }),
        values: list('For In and NotIn.', { type: 'string' }),
      },
      'key',
      'operator',
    ),
  ),
});

const match = object<SimulatedPodMatch>('Selects containers; {} selects all. In texts * stands for any characters.', {
  namespace: text("The pod's namespace."),
  name: text("The pod's name."),
  labelSelector,
  owner: object('Any owner of the pod, direct or not.', { kind: text('Its kind.'), name: text('Its name.') }),
  image: text("The container's image, with or without registry and tag."),
  container: text("The container's name. Init containers other than sidecars are selected only by this."),
});

const execResponse = object<ExecResponse>(
  'The result of a command.',
  {
    command: text('The beginning of the command line, in whole words; * stands for any characters.', { minLength: 1 }),
    stdout: text('Default: none.'),
    stderr: text('Default: none.'),
    exitCode: integer('Default 0.', 0, 255),
  },
  'command',
);

const httpResponse = object<HttpResponse>('The response to a request.', {
  method: text('Default: any.', { pattern: '^[A-Z]+$' }),
  port: integer("The container's port. Default: any.", 1, 65_535),
  path: text('Without the query; * stands for any characters. Default: any.'),
  status: integer('Default 200.', 200, 599),
  contentType: text('Default text/plain.'),
  body: text('Default: empty.'),
});

const reasoned = { reason: text('In CamelCase.', { minLength: 1 }), message: text('Default: none.') };

const spec = object<SimulatedPodRuleSpec>(
  'Which containers, and what they do.',
  {
    match,
    startDelay: duration('How long a start takes.'),
    startError: text('Each start fails with this message.'),
    waiting: object<ScriptedWaiting>(
      'The container does not start, and reports this as state.waiting.',
      { ...reasoned, event: object('A Warning event for each attempt.', reasoned, 'reason') },
      'reason',
    ),
    ready: flag('false: the container is not ready, with or without a readiness probe.'),
    readyAfter: duration('The container is not ready until it has run for so long.'),
    live: flag('false: liveness and startup probes fail.'),
    probeFailures: object<ProbeFailures>('The probes that fail.', {
      startup: text('Its output.'),
      liveness: text('Its output.'),
      readiness: text('Its output.'),
    }),
    exitCode: integer('The container exits with this code, after exitAfter.', 0, 255),
    exitAfter: durationOrNever(
      'Counted from the start, or from the change of the rule. never: it runs on, also in a Job.',
    ),
    oomKilled: flag('true: the container exits as OOMKilled, after exitAfter.'),
    crashes: integer('The container exits, by default with 1, only while its restart count is below this.', 1, 1000),
    stopDelay: durationOrNever('From SIGTERM to the exit. never: it waits for SIGKILL.'),
    logs: list('Lines that the container logs.', { type: 'string' }),
    logEvery: duration('One line of logs each interval, repeating. Default: all at once.'),
    usage: object('What metrics and eviction see.', {
      cpu: quantity('Throttled by the CPU limit.'),
      memory: quantity('Above the memory limit the container is OOMKilled.'),
      ephemeralStorage: quantity('The size of the writable layer.'),
    }),
    exec: list('Results of commands in exec, probes, hooks and scripts; the first that matches counts.', execResponse),
    http: list('Responses to probes, port-forward and other pods; the first that matches counts.', httpResponse),
    requireProgram: flag(
      'true: a container of a mapped image exits with 127 if its command has another name than the binary.',
    ),
    allowSimulated: flag('true: a Job, hook or operator that does not really run neither fails nor gets a warning.'),
  },
  'match',
);

const { group, version, resource: plural } = SimulatedPodRule;

/** The CRD of `SimulatedPodRule`. */
export const simulatedPodRuleDefinition = {
  metadata: { name: `${plural}.${group}` },
  spec: {
    group,
    names: { kind: 'SimulatedPodRule', plural, singular: 'simulatedpodrule' },
    scope: 'Cluster',
    versions: [
      {
        name: version,
        served: true,
        storage: true,
        schema: { openAPIV3Schema: object('Says how simulated containers behave.', { spec }, 'spec') },
      },
    ],
  },
} satisfies Draft<CustomResourceDefinition>;
