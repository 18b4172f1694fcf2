import { isRecord, parseCronSchedule } from '@orrery/api/objects';
import { defineKind, field, type ObjectOf } from '@orrery/operator';
import { shownValue } from '@orrery/runtime';
import { ChaosError, messageOf } from './chaos-error.ts';
import { checkDurations, checkValue, durationField, textField } from './check-value.ts';
import { checkFault, faultField } from './fault.ts';
import { checkProbe, probeField } from './probe.ts';
import { type ExperimentResult, verdicts } from './result.ts';

/** An object as kubectl applies it. */
export interface Manifest {
  readonly apiVersion: string;
  readonly kind: string;
  readonly metadata: { readonly name: string; readonly namespace?: string };
  readonly [field: string]: unknown;
}

const changeField = field.object({
  after: durationField('Default: at once.'),
  apply: field.json<Manifest>().optional().describe('A whole object.'),
  patch: field.json<Manifest>().optional().describe('apiVersion, kind, name and the fields that change.'),
  delete: field.json<Manifest>().optional().describe('apiVersion, kind and name.'),
});

const spec = {
  question: field.string({ maxLength: 1000 }).describe('What the experiment is to find out.'),
  lesson: textField('What one learns from it; the report shows it.', 4000),
  seed: field
    .integer({ minimum: 0, maximum: 2 ** 31 })
    .optional()
    .describe('Decides all chances. Default 1.'),
  setup: field
    .array(field.json<Manifest>(), { maxItems: 50 })
    .optional()
    .describe("Objects that are applied first, in a namespace of the experiment's own that is deleted at the end."),
  faults: field
    .array(faultField, { maxItems: 20 })
    .describe('They begin when all probes hold, each after its "after".'),
  changes: field
    .array(changeField, { maxItems: 50 })
    .optional()
    .describe('Objects that are applied, patched or deleted while the faults strike.'),
  probes: field.array(probeField, { maxItems: 20 }).describe('The steady state: asked before, during and after.'),
  interval: durationField('Between two questions of a probe. Default 1s.'),
  recovery: durationField('How long all probes may take to hold, before the faults and after them. Default 2m.'),
  strict: field
    .boolean()
    .optional()
    .describe('The run is inconclusive if a fault never struck, or a failure may have been missed. Default true.'),
  schedule: textField('For the controller: runs at these times, written as for a CronJob. Default: once.'),
};
const specField = field.object(spec);

/** The faults of an experiment, and the probes that judge it. */
export type ExperimentSpec = (typeof specField)['types']['written'];

/** Of the whole cluster, as its faults are: no role of a namespace gives the right to make one. */
export const Experiment = defineKind({
  group: 'chaos.orrery.local',
  kind: 'Experiment',
  namespaced: false,
  spec,
  status: {
    phase: field.enum(['Running', ...verdicts]),
    reason: field.string(),
    run: field.integer().describe('How many runs have begun.'),
    observedGeneration: field.integer(),
    finishedAt: field.string({ format: 'date-time' }),
    result: field.json<ExperimentResult>(),
  },
  columns: { Phase: '.status.phase', Reason: '.status.reason' },
});
export type Experiment = ObjectOf<typeof Experiment>;

/** As much of an Experiment as a run needs. */
export interface NamedExperiment {
  readonly metadata: { readonly name: string };
  readonly spec: ExperimentSpec;
}

/** What the API server takes in one request; a character counts as one byte. */
const specBytesMax = 3 * 1024 * 1024;

/** A sweep brings its own faults. Throws `ChaosError`. */
export function checkExperiment(value: unknown, needsFaults = true): NamedExperiment {
  const { kind = 'Experiment', metadata, spec: written } = (value ?? {}) as Partial<Experiment>;
  const given = needsFaults || !isRecord(written) ? written : { ...written, faults: [] };
  if (kind !== 'Experiment') throw new ChaosError(`kind must be Experiment, not ${shownValue(kind)}`);
  if (typeof metadata?.name !== 'string') throw new ChaosError('an Experiment needs metadata.name');
  checkValue(textField(''), metadata.name, 'metadata.name');
  checkValue(specField, given, 'spec');
  if (JSON.stringify(given).length > specBytesMax)
    throw new ChaosError(`spec must be at most ${specBytesMax} bytes of JSON`);
  const checked = given as ExperimentSpec;
  const { faults, probes, setup = [], changes = [], interval, recovery, schedule } = checked;
  if ((needsFaults && faults.length === 0) || probes.length === 0)
    throw new ChaosError('spec needs a fault and a probe at least');
  for (const [index, fault] of faults.entries()) checkFault(fault, `spec.faults[${index}]`);
  for (const [index, probe] of probes.entries()) checkProbe(probe, `spec.probes[${index}]`);
  for (const [index, object] of setup.entries()) checkManifest(object, `spec.setup[${index}]`);
  for (const [index, { after, ...change }] of changes.entries()) {
    checkDurations({ [`spec.changes[${index}].after`]: after }, 0);
    const [first, second] = Object.entries(change).filter(([, object]) => object !== undefined);
    if (!first || second) throw new ChaosError(`spec.changes[${index}] needs one of apply, patch and delete`);
    checkManifest(first[1] ?? {}, `spec.changes[${index}].${first[0]}`);
  }
  checkDurations({ 'spec.interval': interval, 'spec.recovery': recovery }, 50);
  try {
    if (schedule !== undefined) parseCronSchedule(schedule);
  } catch (cause) {
    throw new ChaosError(`spec.schedule: ${messageOf(cause)}`, { cause });
  }
  return { metadata: { name: metadata.name }, spec: checked };
}

function checkManifest({ apiVersion, kind, metadata }: Partial<Manifest>, path: string): void {
  if ([apiVersion, kind, metadata?.name].some((text) => typeof text !== 'string')) {
    throw new ChaosError(`${path} needs apiVersion, kind and metadata.name`);
  }
  if (metadata?.namespace !== undefined)
    throw new ChaosError(`${path} goes into the experiment's namespace: name none`);
}
