import {
  compareLevels,
  internal,
  invalid,
  type KubernetesRelease,
  Namespace,
  Pod,
  type PodSecurityPolicy,
  type PodSecurityStandard,
  podViolations,
  releaseOf,
  sameStandard,
  standardText,
  violationDetails,
} from '@orrery/api';
import { awaited, type Task } from '@orrery/runtime';
import type { AdmissionPlugin } from '../admission.ts';
import type { AdmissionAttributes } from '../admission-attributes.ts';
import { admissionForbidden } from '../admission-forbidden.ts';
import type { AdmissionReader } from '../admission-reader.ts';
import { isAbout, objectOf } from '../admission-subject.ts';
import type { ConfigurablePlugin, PluginConfigurations } from '../plugin-configurations.ts';
import { exemptionWarning, policyWithDefaults } from './default-policy.ts';
import { existingPodWarnings } from './existing-pod-warnings.ts';
import { podOf, type TemplatePod } from './pod-of.ts';
import type { PodSecurityConfiguration } from './pod-security-configuration.ts';
import { isSignificantUpdate } from './significant-update.ts';

const auditPrefix = 'pod-security.kubernetes.io/';
/** Subresources of pods that change nothing the standards speak of; any other is checked. */
const ignoredSubresources: ReadonlySet<string> = new Set([
  'exec',
  'attach',
  'binding',
  'eviction',
  'log',
  'portforward',
  'proxy',
  'resize',
  'status',
]);

/** Holds pods to the Pod Security Standards that their namespace's labels name, and warns of workloads whose pods would not pass. */
export class PodSecurityAdmission implements ConfigurablePlugin {
  readonly name = 'PodSecurity';

  constructor(
    private readonly reader: AdmissionReader,
    private readonly configuration: PodSecurityConfiguration = { defaults: {}, exemptions: {} },
  ) {}

  configured({ PodSecurity }: PluginConfigurations): AdmissionPlugin {
    return PodSecurity === undefined ? this : new PodSecurityAdmission(this.reader, PodSecurity);
  }

  *validate(attributes: AdmissionAttributes): Task<void> {
    const { operation, object } = attributes;
    if (object === undefined || (operation !== 'CREATE' && operation !== 'UPDATE')) return;
    if (isAbout(attributes, Namespace)) this.validateNamespace(attributes);
    else if (isAbout(attributes, Pod)) yield* this.validatePod(attributes);
    else yield* this.validateWorkload(attributes);
  }

  /** A policy that cannot be read is refused, and one that becomes stricter is held against the pods that are there. */
  private validateNamespace(attributes: AdmissionAttributes): void {
    const namespace = objectOf(attributes, Namespace);
    if (namespace === undefined) return;
    const { defaults, exemptions } = this.configuration;
    const { name, labels } = namespace.metadata;
    const { policy, errors } = policyWithDefaults(labels, defaults);
    const before = policyWithDefaults(attributes.old?.metadata.labels, defaults);
    const isNews = attributes.operation === 'CREATE' || JSON.stringify(errors) !== JSON.stringify(before.errors);
    if (errors.length > 0 && isNews) throw invalid(attributes.info, name, errors);
    const isExempt = exemptions.namespaces?.includes(name) === true;
    if (attributes.operation === 'CREATE' ? !isExempt : !isStricter(policy.enforce, before.policy.enforce)) return;
    const warnings = isExempt
      ? [exemptionWarning(name, policy, labels, defaults) ?? []].flat()
      : existingPodWarnings(name, this.countedPods(name), policy.enforce, releaseOf(attributes.info));
    for (const warning of warnings) attributes.warn(warning);
  }

  private *validatePod(attributes: AdmissionAttributes): Task<void> {
    if (ignoredSubresources.has(attributes.subresource) || this.isExempt(attributes)) return;
    const pod = attributes.object as Pod;
    const { policy, isOpen } = yield* this.policyFor(attributes);
    if (isOpen || (attributes.old !== undefined && !isSignificantUpdate(pod, attributes.old as Pod))) return;
    if (this.isExemptClass(attributes, pod)) return;
    const { enforce } = policy;
    attributes.annotate(`${auditPrefix}enforce-policy`, standardText(enforce));
    const violations = podViolations(pod, enforce, releaseOf(attributes.info));
    if (violations.length > 0) {
      this.audit(attributes, policy, pod);
      const detail = `violates PodSecurity ${quoted(enforce)}: ${violationDetails(violations)}`;
      throw admissionForbidden(attributes, detail);
    }
    this.report(attributes, policy, pod);
  }

  private *validateWorkload(attributes: AdmissionAttributes): Task<void> {
    if (attributes.subresource !== '') return;
    const pod = podOf(attributes);
    if (pod === undefined || this.isExempt(attributes) || this.isExemptClass(attributes, pod)) return;
    const { policy } = yield* this.policyFor(attributes);
    this.report(attributes, policy, pod);
  }

  /** Pods that a stricter policy concerns. */
  private countedPods(namespace: string): Pod[] {
    return this.reader.list(Pod, namespace).filter(({ spec }) => !this.hasExemptClass(spec));
  }

  private isExempt(attributes: AdmissionAttributes): boolean {
    const { namespace, user } = attributes;
    const { namespaces = [], usernames = [] } = this.configuration.exemptions;
    const because = namespaces.includes(namespace) ? 'namespace' : usernames.includes(user.name) ? 'user' : undefined;
    if (because !== undefined) attributes.annotate(`${auditPrefix}exempt`, because);
    return because !== undefined;
  }

  private isExemptClass(attributes: AdmissionAttributes, { spec }: TemplatePod): boolean {
    const isExempt = this.hasExemptClass(spec);
    if (isExempt) attributes.annotate(`${auditPrefix}exempt`, 'runtimeClass');
    return isExempt;
  }

  private hasExemptClass({ runtimeClassName = '' }: Pod['spec']): boolean {
    return this.configuration.exemptions.runtimeClasses?.includes(runtimeClassName) === true;
  }

  private report(attributes: AdmissionAttributes, policy: PodSecurityPolicy, pod: TemplatePod): void {
    this.audit(attributes, policy, pod);
    const warning = violationText(pod, policy.warn, releaseOf(attributes.info));
    if (warning !== undefined) attributes.warn(warning);
  }

  private audit(attributes: AdmissionAttributes, { audit }: PodSecurityPolicy, pod: TemplatePod): void {
    const finding = violationText(pod, audit, releaseOf(attributes.info));
    if (finding !== undefined) attributes.annotate(`${auditPrefix}audit-violations`, finding);
  }

  private *policyFor(
    attributes: AdmissionAttributes,
  ): Task<{ readonly policy: PodSecurityPolicy; readonly isOpen: boolean }> {
    const namespace = yield* awaited(this.reader.find(Namespace, '', attributes.namespace));
    if (namespace === undefined) throw internal(`failed to lookup namespace ${JSON.stringify(attributes.namespace)}`);
    const { policy, errors } = policyWithDefaults(namespace.metadata.labels, this.configuration.defaults);
    for (const { field, badValue, detail } of errors) {
      const problem = `${field}: Invalid value: ${JSON.stringify(badValue)}: ${detail}`;
      attributes.annotate(`${auditPrefix}error`, `failed to parse policy: ${problem}`);
    }
    const isOpen = errors.length === 0 && Object.values(policy).every(({ level }) => level === 'privileged');
    return { policy, isOpen };
  }
}

function violationText(
  pod: TemplatePod,
  standard: PodSecurityStandard,
  release: KubernetesRelease,
): string | undefined {
  const violations = podViolations(pod, standard, release);
  if (violations.length === 0) return undefined;
  return `would violate PodSecurity ${quoted(standard)}: ${violationDetails(violations)}`;
}

/** Can pods that passed so far fail from now on? */
function isStricter(now: PodSecurityStandard, before: PodSecurityStandard): boolean {
  if (sameStandard(now, before) || now.level === 'privileged') return false;
  return now.version !== before.version || compareLevels(now.level, before.level) > 0;
}

function quoted(standard: PodSecurityStandard): string {
  return JSON.stringify(standardText(standard));
}
