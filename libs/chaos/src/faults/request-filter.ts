import {
  CustomResourceDefinition,
  isResourceNamed,
  type NamedResource,
  namedBuiltInResources,
  namedCustomResource,
} from '@orrery/api/objects';
import type { Fault as FaultOrder } from '@orrery/proto/chaos';
import type { ChaosCluster } from '../cluster/chaos-cluster.ts';
import { messageOf } from '../description/chaos-error.ts';
import { countsStrikes, type Fault, isForRequests, subresourceOf, verbsOf } from '../description/fault.ts';

type Warn = (warning: string) => void;

/** The part of an order that selects requests and watch events. */
export async function requestFilter(cluster: ChaosCluster, fault: Fault, warn: Warn): Promise<Partial<FaultOrder>> {
  if (!isForRequests(fault)) return {};
  const [spelling] = fault.resource?.split('/') ?? [];
  return {
    ...(spelling !== undefined && (await resolve(cluster, spelling, warn))),
    subresource: subresourceOf(fault),
    verbs: verbsOf(fault),
    namespace: fault.namespace,
    strikesMax: countsStrikes(fault) ? fault.count : 0,
  };
}

/** A name without a group means its plural in every group. Built-in resources need no request, which other faults could fail. */
async function resolve(cluster: ChaosCluster, spelling: string, warn: Warn) {
  const [name, ...qualifier] = spelling.toLowerCase().split('.');
  const found =
    namedBuiltInResources().find((one) => isResourceNamed(one, spelling)) ??
    (await findCustom(cluster, spelling, warn));
  return {
    resource: found?.names[0] ?? name,
    groups: qualifier.length > 0 ? [found?.group ?? qualifier.join('.')] : [],
  };
}

/** An unknown resource is no error, because its CRD may be installed while the fault lasts. */
async function findCustom({ api }: ChaosCluster, spelling: string, warn: Warn): Promise<NamedResource | undefined> {
  const fallback = `so "${spelling}" is taken as a plural`;
  try {
    const { items } = await api.list(CustomResourceDefinition);
    const found = items.map(({ spec }) => namedCustomResource(spec)).find((one) => isResourceNamed(one, spelling));
    if (found === undefined) warn(`no built-in resource or CRD has the fault's resource name, ${fallback}`);
    return found;
  } catch (error) {
    warn(`the CRDs could not be listed, ${fallback}: ${messageOf(error)}`);
    return undefined;
  }
}
