import { type ApiObject, isRecord } from '@orrery/api/objects';

/** A condition or the phase of a custom resource. */
export interface Condition {
  /** `Available=False (NoQuorum)`, `phase=Pending`. */
  readonly text: string;
  /** `ready` is about the whole object. `neutral` also stands for what cannot be told from its name. */
  readonly meaning: 'ready' | 'unready' | 'neutral';
}

const summary = /^(Ready|Available)$/;
const badIfTrue =
  /(Degraded|Failed|Failure|Failing|Errors?|Stalled|Not[A-Z][a-z]+|Un(available|healthy|ready))$|^Invalid|^Reconciling$/;
const badUnlessTrue = /(Ready|Available|Healthy|Synced|Reconciled|Valid|Accepted)$/;
/** `UpgradeAvailable=False` and `NoErrors=True` are good news. */
const misleading = /^(Up(grade|date)s?|New\w+)Available$|^No[A-Z]/;
const intendedReason =
  /suspend|pause|disabled|stopped|hibernat|sleep|expired|shutdown|scaled(down|tozero)|^(pod|job)?(completed|succeeded|finished)$|not(required|needed|enabled|configured|applicable)/i;
const unreadyPhase =
  /^(pending|creating|initiali[sz]ing|provisioning|starting|waiting|failed|error|degraded|invalid|not ?ready)$/i;
const phaseFields = ['phase', 'state', 'stage'];
const finished = /^(Completed?|Succeeded|Finished|Failed)$/;

export function conditionsOf(object: ApiObject): Condition[] {
  const [spec, status] = [recordAt(object, 'spec'), recordAt(object, 'status')];
  const conditions = conditionsIn(status);
  const isOff = [spec.suspend, spec.suspended, spec.paused].includes(true) || [spec.replicas, spec.size].includes(0);
  const isReady = conditions.some((one) => summary.test(String(one.type)) && one.status === 'True');
  const meaningOf = (type: string, isTrue: boolean, reason: string): Condition['meaning'] => {
    if (summary.test(type) && isTrue) return 'ready';
    if (isOff || misleading.test(type) || intendedReason.test(reason)) return 'neutral';
    if (badIfTrue.test(type)) return isTrue ? 'unready' : 'neutral';
    // A ready object may have optional parts that are not.
    return badUnlessTrue.test(type) && !isTrue && (!isReady || summary.test(type)) ? 'unready' : 'neutral';
  };
  const phases = phaseFields.filter((name) => typeof status[name] === 'string' && status[name] !== '');
  return [
    ...conditions.map(({ type, status, reason = '' }) => ({
      text: `${type}=${status}${reason ? ` (${reason})` : ''}`,
      meaning: meaningOf(String(type), status === 'True', String(reason)),
    })),
    ...phases.map(
      (name): Condition => ({
        text: `${name}=${status[name]}`,
        meaning: unreadyPhase.test(String(status[name])) && !isOff && !isReady ? 'unready' : 'neutral',
      }),
    ),
  ];
}

/** A good condition has turned false, for whatever reason: one such as `FeatureDisabled` can also be the refusal of an update. */
export function hasLapsed({ text }: Condition, earlier: readonly Condition[]): boolean {
  const [, type = ''] = /^(\w+)=False/.exec(text) ?? [];
  return badUnlessTrue.test(type) && earlier.some((one) => one.text.startsWith(`${type}=True`));
}

/** It has run to its end, as a Job does, and is not a service that is ready. */
export function hasFinished(object: ApiObject): boolean {
  const status = recordAt(object, 'status');
  const held = conditionsIn(status).flatMap(({ type, status }) => (status === 'True' ? [type] : []));
  const states = [...held, ...phaseFields.map((name) => status[name])].map(String);
  return states.some((state) => finished.test(state)) && !states.some((state) => summary.test(state));
}

function conditionsIn({ conditions }: Record<string, unknown>): Record<string, unknown>[] {
  return Array.isArray(conditions) ? conditions.filter(isRecord) : [];
}

function recordAt(object: ApiObject, name: string): Record<string, unknown> {
  const value = Reflect.get(object, name);
  return isRecord(value) ? value : {};
}
