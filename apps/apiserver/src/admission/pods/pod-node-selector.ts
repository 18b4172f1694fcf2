import { Pod, unknownFailure } from '@orrery/api';
import { runTask } from '@orrery/runtime';
import type { AdmissionPlugin } from '../admission.ts';
import type { AdmissionAttributes } from '../admission-attributes.ts';
import { admissionForbidden } from '../admission-forbidden.ts';
import type { AdmissionReader } from '../admission-reader.ts';
import { newObjectOf } from '../admission-subject.ts';
import type { ConfigurablePlugin, PluginConfigurations } from '../plugin-configurations.ts';
import {
  type ClusterNodeSelectors,
  type NodeSelector,
  NodeSelectorError,
  parseNodeSelector,
} from './cluster-node-selectors.ts';

const annotation = 'scheduler.alpha.kubernetes.io/node-selector';

/** Pods run on the nodes that their namespace, or else the cluster, names. */
export class PodNodeSelector implements ConfigurablePlugin {
  readonly name = 'PodNodeSelector';
  readonly about: AdmissionPlugin['about'] = [Pod];

  constructor(
    private readonly reader: AdmissionReader,
    private readonly selectors: ClusterNodeSelectors = {},
  ) {}

  configured({ PodNodeSelector: selectors }: PluginConfigurations): AdmissionPlugin {
    return selectors === undefined ? this : new PodNodeSelector(this.reader, selectors);
  }

  async admit(attributes: AdmissionAttributes): Promise<void> {
    const pod = newObjectOf(attributes, Pod);
    if (pod === undefined) return;
    const selector = await this.checked(attributes, pod);
    if (Object.keys(selector).length > 0) pod.spec.nodeSelector = { ...selector, ...pod.spec.nodeSelector };
    this.checkAllowed(attributes, pod);
  }

  async validate(attributes: AdmissionAttributes): Promise<void> {
    const pod = newObjectOf(attributes, Pod);
    if (pod === undefined) return;
    await this.checked(attributes, pod);
    this.checkAllowed(attributes, pod);
  }

  /** What the namespace asks for, where the pod does not ask for something else. */
  private async checked(attributes: AdmissionAttributes, { spec }: Pod): Promise<NodeSelector> {
    const { metadata } = await runTask(this.reader.namespace(attributes.namespace));
    const text = metadata.annotations?.[annotation] ?? this.selectors.clusterDefaultNodeSelector ?? '';
    const selector = parsed(text);
    if (Object.entries(selector).some(([key, value]) => (spec.nodeSelector?.[key] ?? value) !== value)) {
      throw admissionForbidden(attributes, 'pod node label selector conflicts with its namespace node label selector');
    }
    return selector;
  }

  /** Where the cluster lists labels for the namespace, its pods select no others. */
  private checkAllowed(attributes: AdmissionAttributes, { spec }: Pod): void {
    const { namespace } = attributes;
    const allowed = parsed(Object.hasOwn(this.selectors, namespace) ? (this.selectors[namespace] ?? '') : '');
    if (Object.keys(allowed).length === 0) return;
    if (Object.entries(spec.nodeSelector ?? {}).every(([key, value]) => allowed[key] === value)) return;
    throw admissionForbidden(attributes, 'pod node label selector labels conflict with its namespace whitelist');
  }
}

function parsed(text: string): NodeSelector {
  try {
    return parseNodeSelector(text);
  } catch (error) {
    if (error instanceof NodeSelectorError) throw unknownFailure(error.message);
    throw error;
  }
}
