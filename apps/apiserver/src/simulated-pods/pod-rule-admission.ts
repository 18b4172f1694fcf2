import {
  type FieldError,
  invalid,
  invalidField,
  labelSelectorMatcher,
  Pod,
  SelectorError,
  SimulatedPodRule,
  tooLong,
} from '@orrery/api';
import { rulesAnnotation } from '@orrery/api/simulation';
import type { Clock, Milliseconds } from '@orrery/runtime';
import type { AdmissionPlugin } from '../admission/admission.ts';
import type { AdmissionAttributes } from '../admission/admission-attributes.ts';
import { admissionForbidden } from '../admission/admission-forbidden.ts';
import { isAbout, objectOf } from '../admission/admission-subject.ts';
import type { ObjectCache } from '../cache/object-cache.ts';
import type { PodRules } from './pod-rules.ts';

/** Half of what all annotations of an object may have. */
const annotationBytesMax = 128 * 1024;
const specBytesMax = 32 * 1024;
/** For so long after a rule was written here, new pods wait until the cache is current. */
const cacheLagMax: Milliseconds = 2_000;

/** Gives a pod the annotation of its SimulatedPodRules whenever it is written, so that they apply from its first container on. */
export class PodRuleAdmission implements AdmissionPlugin {
  readonly name = 'SimulatedPodRules';
  readonly about: AdmissionPlugin['about'] = [Pod, SimulatedPodRule];
  private mayLagUntil: Milliseconds = 0;

  constructor(
    private readonly rules: PodRules,
    private readonly cache: Pick<ObjectCache, 'waitUntilFresh'>,
    private readonly clock: Clock,
  ) {}

  admit(attributes: AdmissionAttributes): Promise<void> | undefined {
    const pod = objectOf(attributes, Pod);
    if (pod === undefined) return undefined;
    const mayLag = attributes.operation === 'CREATE' && this.clock.now() < this.mayLagUntil;
    if (!mayLag && this.rules.stored.size === 0 && !pod.metadata.annotations?.[rulesAnnotation]) return undefined;
    return this.annotate(pod, attributes, mayLag);
  }

  validate(attributes: AdmissionAttributes): void {
    if (!isAbout(attributes, SimulatedPodRule)) return;
    this.mayLagUntil = this.clock.now() + cacheLagMax;
    const rule = objectOf(attributes, SimulatedPodRule);
    const errors = rule ? ruleErrors(rule) : [];
    if (rule && errors.length > 0) throw invalid(attributes.requested, rule.metadata.name, errors);
  }

  private async annotate(pod: Pod, attributes: AdmissionAttributes, mayLag: boolean): Promise<void> {
    if (mayLag) await this.cache.waitUntilFresh();
    const value = await this.rules.annotationOf(pod);
    if (value === undefined) delete pod.metadata.annotations?.[rulesAnnotation];
    else if (Buffer.byteLength(value) <= annotationBytesMax)
      pod.metadata.annotations = { ...pod.metadata.annotations, [rulesAnnotation]: value };
    // An existing pod must stay writable, or it could not lose its finalizers.
    else if (attributes.operation === 'CREATE')
      throw admissionForbidden(attributes, `its SimulatedPodRules come to more than ${annotationBytesMax} bytes`);
  }
}

/** What the CRD's schema cannot check. */
function ruleErrors({ spec }: SimulatedPodRule): FieldError[] {
  if (Buffer.byteLength(JSON.stringify(spec)) > specBytesMax) return [tooLong('spec', specBytesMax)];
  try {
    labelSelectorMatcher(spec.match.labelSelector);
    return [];
  } catch (error) {
    if (!(error instanceof SelectorError)) throw error;
    return [invalidField('spec.match.labelSelector', error.message)];
  }
}
