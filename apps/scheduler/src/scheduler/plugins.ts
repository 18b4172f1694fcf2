import type { KubernetesRelease } from '@orrery/api/objects';
import { DefaultPreemption } from '../default-preemption/default-preemption.ts';
import { DynamicResources } from '../dynamic-resources/dynamic-resources.ts';
import { extendedResourceClasses } from '../dynamic-resources/extended-resource-classes.ts';
import type { Plugin, PluginContext, PluginFactory } from '../framework/plugin.ts';
import { createImageLocality } from '../image-locality/image-locality.ts';
import { followedNamespaces } from '../inter-pod-affinity/followed-namespaces.ts';
import { createInterPodAffinity } from '../inter-pod-affinity/inter-pod-affinity.ts';
import { createNodeAffinity } from '../node-affinity/node-affinity.ts';
import { nodeDeclaredFeatures } from '../node-declared-features/node-declared-features.ts';
import { nodeName } from '../node-name/node-name.ts';
import { nodePorts } from '../node-ports/node-ports.ts';
import { createNodeResourcesBalancedAllocation } from '../node-resources/node-resources-balanced-allocation.ts';
import { createNodeResourcesFit } from '../node-resources/node-resources-fit.ts';
import { nodeUnschedulable } from '../node-unschedulable/node-unschedulable.ts';
import { NodeVolumeLimits } from '../node-volume-limits/node-volume-limits.ts';
import { kindredSelector } from '../pod-topology-spread/kindred-selector.ts';
import { createPodTopologySpread } from '../pod-topology-spread/pod-topology-spread.ts';
import { schedulingGates } from '../scheduling-gates/scheduling-gates.ts';
import { createTaintToleration } from '../taint-toleration/taint-toleration.ts';
import { VolumeBinding } from '../volume-binding/volume-binding.ts';
import { VolumeRestrictions } from '../volume-restrictions/volume-restrictions.ts';
import { VolumeZone } from '../volume-zone/volume-zone.ts';

/** Rules that need nothing but pods, nodes and their arguments. */
const pureRules = {
  SchedulingGates: () => schedulingGates,
  NodeUnschedulable: () => nodeUnschedulable,
  NodeName: () => nodeName,
  TaintToleration: () => createTaintToleration(),
  NodeAffinity: ({ args }) => createNodeAffinity(args),
  NodePorts: () => nodePorts,
  NodeResourcesFit: ({ args }) => createNodeResourcesFit(args),
  PodTopologySpread: ({ args }) => createPodTopologySpread(args),
  InterPodAffinity: ({ args }) => createInterPodAffinity(args),
  NodeResourcesBalancedAllocation: ({ args }) => createNodeResourcesBalancedAllocation(args),
  ImageLocality: () => createImageLocality(),
  NodeDeclaredFeatures: () => nodeDeclaredFeatures,
} satisfies Record<string, (context: Pick<PluginContext, 'args'>) => Plugin>;

/** All built-in plugins by name, in the order in which a node is asked; cheap and selective ones first. */
export function builtInPlugins(release: KubernetesRelease): Readonly<Record<string, PluginFactory>> {
  return {
    ...pureRules,
    NodeResourcesFit: ({ args, informers }) => createNodeResourcesFit(args, extendedResourceClasses(informers)),
    PodTopologySpread: ({ args, informers }) => createPodTopologySpread(args, kindredSelector(informers), release),
    InterPodAffinity: ({ args, informers }) => createInterPodAffinity(args, followedNamespaces(informers)),
    VolumeRestrictions: (context) => new VolumeRestrictions(context),
    NodeVolumeLimits: (context) => new NodeVolumeLimits(context, release),
    VolumeBinding: (context) => new VolumeBinding(context),
    VolumeZone: (context) => new VolumeZone(context),
    DynamicResources: (context) => new DynamicResources(context, release),
    DefaultPreemption: (context) => new DefaultPreemption(context, release),
    // Without the gate no node declares anything.
    NodeDeclaredFeatures: () =>
      release.has('NodeDeclaredFeatures')
        ? nodeDeclaredFeatures
        : { ...nodeDeclaredFeatures, consider: () => undefined },
  };
}

/** The pure rules with their default arguments. */
export const plugins: readonly Plugin[] = Object.values(pureRules).map((make) => make({ args: {} }));
