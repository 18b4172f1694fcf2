import { Pod, quotaEvaluatorOf, type Toleration } from '@orrery/api';
import { runTask, tryParseJson } from '@orrery/runtime';
import type { AdmissionPlugin } from '../admission.ts';
import type { AdmissionAttributes } from '../admission-attributes.ts';
import { admissionForbidden } from '../admission-forbidden.ts';
import type { AdmissionReader } from '../admission-reader.ts';
import { objectOf } from '../admission-subject.ts';
import type { ConfigurablePlugin, PluginConfigurations } from '../plugin-configurations.ts';
import type { ClusterTolerations } from './cluster-tolerations.ts';
import { covers, mergeTolerations } from './merge-tolerations.ts';

const defaultsAnnotation = 'scheduler.alpha.kubernetes.io/defaultTolerations';
const allowedAnnotation = 'scheduler.alpha.kubernetes.io/tolerationsWhitelist';
/** Nodes that run short of memory still take pods that have asked for some. */
const memoryPressure: Toleration = {
  key: 'node.kubernetes.io/memory-pressure',
  operator: 'Exists',
  effect: 'NoSchedule',
};

/** Adds the tolerations of the namespace, or else of the cluster, to its pods, and holds them to those that are allowed. */
export class PodTolerationRestriction implements ConfigurablePlugin {
  readonly name = 'PodTolerationRestriction';
  readonly about: AdmissionPlugin['about'] = [Pod];

  constructor(
    private readonly reader: AdmissionReader,
    private readonly cluster: ClusterTolerations = {},
  ) {}

  configured({ PodTolerationRestriction: cluster }: PluginConfigurations): AdmissionPlugin {
    return cluster === undefined ? this : new PodTolerationRestriction(this.reader, cluster);
  }

  async admit(attributes: AdmissionAttributes): Promise<void> {
    const pod = objectOf(attributes, Pod);
    if (pod === undefined) return;
    const defaults =
      attributes.operation === 'CREATE'
        ? ((await this.tolerationsOf(attributes, defaultsAnnotation)) ?? this.cluster.default ?? [])
        : [];
    const added = [...defaults, ...(asksForResources(pod) ? [memoryPressure] : [])];
    if (added.length > 0) pod.spec.tolerations = mergeTolerations(pod.spec.tolerations ?? [], added);
    await this.validate(attributes);
  }

  async validate(attributes: AdmissionAttributes): Promise<void> {
    const tolerations = objectOf(attributes, Pod)?.spec.tolerations ?? [];
    if (tolerations.length === 0) return;
    const own = await this.tolerationsOf(attributes, allowedAnnotation);
    const allowed = own ?? this.cluster.whitelist ?? [];
    if (allowed.length === 0 || tolerations.every((one) => allowed.some((wide) => covers(wide, one)))) return;
    const scope = own === undefined ? 'cluster' : 'namespace';
    throw admissionForbidden(
      attributes,
      `pod tolerations (possibly merged with namespace default tolerations) conflict with its ${scope} whitelist`,
    );
  }

  /** `undefined` where the namespace says nothing. */
  private async tolerationsOf(attributes: AdmissionAttributes, annotation: string): Promise<Toleration[] | undefined> {
    const { metadata } = await runTask(this.reader.namespace(attributes.namespace));
    const text = metadata.annotations?.[annotation];
    if (text === undefined) return undefined;
    if (text === '') return [];
    const value = tryParseJson(text);
    if (Array.isArray(value)) return value as Toleration[];
    throw admissionForbidden(attributes, `annotation ${annotation} of its namespace is not a list of tolerations`);
  }
}

function asksForResources(pod: Pod): boolean {
  const requirement = { scopeName: 'NotBestEffort', operator: 'Exists' };
  // Not validated yet: it may have no containers.
  const complete = { ...pod, spec: { ...pod.spec, containers: pod.spec.containers ?? [] } };
  return quotaEvaluatorOf(Pod)?.matchesScope(requirement, complete) === true;
}
