import { PersistentVolume, PersistentVolumeClaim, parseFieldSelector, SelectorError } from '@orrery/api';
import type { UserInfo } from '../../authentication/user-info.ts';
import type { RequestInfo, ResourceRequest } from '../../request-info/request-info.ts';
import type { AuthorizationMode, Decision, UserRules } from '../authorization-mode.ts';
import { defaultClusterRoles } from '../rbac/default-cluster-roles.ts';
import { policyRule } from '../rbac/default-rule.ts';
import { ruleAllows } from '../rbac/policy-rule.ts';
import { isVolumeOf, nodesProvisionVolumes, serversOf } from './joined-hosts.ts';
import type { NodeReferences } from './node-references.ts';

type Answer = Decision | Promise<Decision>;

const allowed: Decision = { verdict: 'allow', reason: '' };
const userPrefix = 'system:node:';
const leaseNamespace = 'kube-node-lease';
const nodeRules = (defaultClusterRoles['system:node'] ?? []).map(policyRule);
/** Verbs for the one object of its own that a node keeps. */
const ownVerbs = ['get', 'create', 'update', 'patch', 'delete'];
/** The writes of a worker's volume-provisioner, which NodeVolumeGuard confines. */
const provisioningRules = [
  { verbs: ['patch'], apiGroups: [''], resources: ['persistentvolumeclaims'] },
  { verbs: ['create', 'patch', 'delete'], apiGroups: [''], resources: ['persistentvolumes'] },
  { verbs: ['create', 'patch'], apiGroups: ['storage.k8s.io'], resources: ['csistoragecapacities'] },
  {
    verbs: ['create', 'patch', 'delete'],
    apiGroups: ['snapshot.storage.k8s.io'],
    resources: ['volumesnapshotcontents'],
  },
  {
    verbs: ['patch'],
    apiGroups: ['snapshot.storage.k8s.io'],
    resources: ['volumesnapshots/status', 'volumesnapshotcontents/status'],
  },
];

/** Lets each node's kubelet have what its pods need, and nothing of other nodes. Admission (NodeRestriction) looks at what it writes. */
export class NodeAuthorization implements AuthorizationMode {
  readonly name = 'Node';

  constructor(
    private readonly references: NodeReferences,
    /** Resolves when the references are those of every write that was acknowledged before the call. */
    private readonly whenFresh: () => Promise<unknown>,
    /** Nodes write the status of their CSINode. */
    private readonly reportsStorageHealth = false,
  ) {}

  decide(user: UserInfo, request: RequestInfo): Answer {
    const node = nodeOf(user);
    if (node === undefined) return no('');
    if (node === '') return no(`unknown node for user ${JSON.stringify(user.name)}`);
    if (this.posesAsServer(user, node, request))
      return { verdict: 'deny', reason: `node '${node}' is a server; join with another --node-name` };
    if (isProvisioning(request) && nodesProvisionVolumes(this.references)) return allowed;
    const special = request.kind === 'resource' ? this.decideSpecial(node, request) : undefined;
    return special ?? (nodeRules.some((rule) => ruleAllows(rule, request)) ? allowed : no(''));
  }

  rulesOf(user: UserInfo): UserRules {
    if (nodeOf(user) === undefined) return { rules: [], problems: [], isComplete: true };
    return { rules: [], problems: ['node authorizer does not support user rule resolution'], isComplete: false };
  }

  /** A server's kubelet uses the bus, so a certificate with its name is a worker's, from before that server joined. It may learn that the name is taken. */
  private posesAsServer({ extra }: UserInfo, node: string, request: RequestInfo): boolean {
    if (extra?.['authentication.kubernetes.io/credential-id'] === undefined) return false;
    if (request.kind === 'resource' && request.verb === 'get' && request.resource === 'nodes' && !request.subresource)
      return false;
    const { nodes, hasGrown } = serversOf(this.references);
    return hasGrown && nodes.includes(node);
  }

  /** A node's volume-provisioner also expands the volumes that no pod uses. */
  private hasClaim(node: string, request: ResourceRequest): boolean {
    const { references } = this;
    if (this.refersTo(node, request, 'persistentvolumeclaims')) return true;
    if (!nodesProvisionVolumes(references)) return false;
    const claim = references.cached(PersistentVolumeClaim, request.namespace, request.name);
    return isVolumeOf(node, references.cached(PersistentVolume, '', claim?.spec.volumeName ?? ''));
  }

  /** Undefined where the rules for all nodes decide. */
  private decideSpecial(node: string, request: ResourceRequest): Answer | undefined {
    const { group, resource, namespace, name, subresource, verb } = request;
    switch (group === '' ? resource : `${resource}.${group}`) {
      case 'secrets':
      case 'configmaps':
        return this.read(node, request, resource as 'secrets');
      case 'persistentvolumeclaims':
        if (subresource === 'status' && verb !== 'update' && verb !== 'patch') {
          return no('can only get/update/patch this type');
        }
        return (
          (subresource === 'status' ? undefined : getOnly(request)) ??
          this.related(node, request, () => this.hasClaim(node, request))
        );
      case 'persistentvolumes':
        return getOnly(request) ?? this.related(node, request, () => this.references.hasVolume(node, name));
      case 'resourceclaims.resource.k8s.io':
        return getOnly(request) ?? this.related(node, request, () => this.refersTo(node, request, 'resourceclaims'));
      case 'volumeattachments.storage.k8s.io':
        return getOnly(request) ?? this.related(node, request, () => this.isNamedBy(node, request));
      case 'serviceaccounts':
        return this.serviceAccount(node, request);
      case 'leases.coordination.k8s.io':
        if (!ownVerbs.includes(verb)) return no('can only get, create, update, patch, or delete a node lease');
        if (namespace !== leaseNamespace) {
          return no(`can only access leases in the ${JSON.stringify(leaseNamespace)} system namespace`);
        }
        if (verb === 'create' || name === node) return allowed;
        return no('can only access node lease with the same name as the requesting node');
      case 'csinodes.storage.k8s.io':
        if (!ownVerbs.includes(verb)) return no('can only get, create, update, patch, or delete a CSINode');
        if (subresource !== '' && !(subresource === 'status' && this.reportsStorageHealth)) {
          return no('cannot authorize CSINode subresources');
        }
        if (verb === 'create' || name === node) return allowed;
        return no('can only access CSINode with the same name as the requesting node');
      case 'resourceslices.resource.k8s.io':
        return this.resourceSlice(node, request);
      case 'podcertificaterequests.certificates.k8s.io':
        return this.podCertificate(node, request);
      case 'clustertrustbundles.certificates.k8s.io':
        return isRead(verb) && subresource === '' ? allowed : undefined;
      case 'nodes':
        return ownNode(node, request);
      case 'pods':
        return this.pod(node, request);
      default:
        return undefined;
    }
  }

  private read(node: string, request: ResourceRequest, resource: 'secrets' | 'configmaps' | 'serviceaccounts'): Answer {
    if (!isRead(request.verb)) return no('can only read resources of this type');
    if (request.subresource !== '') return no('cannot read subresource');
    if (request.namespace === '') return no('can only read namespaced object of this type');
    return this.related(node, request, () => this.refersTo(node, request, resource));
  }

  private serviceAccount(node: string, request: ResourceRequest): Answer {
    const { verb, subresource, name } = request;
    if (verb === 'get' && subresource === '') return this.read(node, request, 'serviceaccounts');
    if (verb !== 'create' || name === '') return no('can only create tokens for individual service accounts');
    if (subresource !== 'token') return no('can only create token subresource of serviceaccount');
    return this.related(node, request, () => this.refersTo(node, request, 'serviceaccounts'));
  }

  private resourceSlice(node: string, request: ResourceRequest): Answer {
    const { subresource, verb } = request;
    if (subresource !== '') return no('cannot authorize ResourceSlice subresources');
    if (verb === 'create') return allowed;
    if (['get', 'update', 'patch', 'delete'].includes(verb)) {
      return this.related(node, request, () => this.isNamedBy(node, request));
    }
    if (['watch', 'list', 'deletecollection'].includes(verb)) {
      if (selects(request, 'spec.nodeName', node)) return allowed;
      return no('can only list/watch/deletecollection resourceslices with nodeName field selector');
    }
    return no(
      'only the following verbs are allowed for a ResourceSlice: get, watch, list, create, update, patch, delete, deletecollection',
    );
  }

  private podCertificate(node: string, request: ResourceRequest): Answer {
    const { subresource, verb } = request;
    if (subresource !== '') return no('nodes may not access the status subresource of PodCertificateRequests');
    if (verb === 'create') return allowed;
    if (verb === 'get') return this.related(node, request, () => this.isNamedBy(node, request));
    if (verb !== 'list' && verb !== 'watch') return no(`nodes may not ${verb} podcertificaterequests`);
    if (selects(request, 'spec.nodeName', node)) return allowed;
    return no('can only list/watch podcertificaterequests with nodeName field selector');
  }

  private pod(node: string, request: ResourceRequest): Answer {
    const { subresource, verb, namespace, name } = request;
    const isOwn = () => this.references.hasPod(node, namespace, name);
    if (subresource === 'status') return verb === 'update' || verb === 'patch' ? allowed : no('');
    if (subresource === 'eviction') return verb === 'create' ? allowed : no('');
    if (subresource !== '') return no('');
    // Mirror pods.
    if (verb === 'create' || verb === 'delete') return allowed;
    if (verb === 'get') return this.related(node, request, isOwn);
    if (verb !== 'list' && verb !== 'watch') return no('');
    if (selects(request, 'spec.nodeName', node)) return allowed;
    return name === ''
      ? no('can only list/watch pods with spec.nodeName field selector')
      : this.related(node, request, isOwn);
  }

  /** A kubelet may have heard of its pod before the cache has. */
  private related(node: string, { name }: ResourceRequest, isRelated: () => boolean): Answer {
    if (name === '') return no('No Object name found');
    if (isRelated()) return allowed;
    const refusal = no(`no relationship found between node '${node}' and this object`);
    return this.whenFresh().then(() => (isRelated() ? allowed : refusal));
  }

  private refersTo(
    node: string,
    { namespace, name }: ResourceRequest,
    resource: Parameters<NodeReferences['has']>[1],
  ): boolean {
    return this.references.has(node, resource, namespace, name);
  }

  private isNamedBy(node: string, { group, resource, namespace, name }: ResourceRequest): boolean {
    return this.references.isNamedBy(node, group, resource, namespace, name);
  }
}

/** The node that the user is; `''` for a node without a name, `undefined` for everybody else. */
export function nodeOf({ name, groups }: UserInfo): string | undefined {
  return name.startsWith(userPrefix) && groups.includes('system:nodes') ? name.slice(userPrefix.length) : undefined;
}

function ownNode(node: string, { subresource, verb, name }: ResourceRequest): Decision {
  if (subresource === 'status') return verb === 'update' || verb === 'patch' ? allowed : no('');
  if (subresource !== '') return no('');
  if (verb === 'create' || verb === 'update' || verb === 'patch') return allowed;
  if (!isRead(verb)) return no('');
  if (name === node) return allowed;
  if (name === '') return no(`node '${node}' cannot read all nodes, only its own Node object`);
  return no(`node '${node}' cannot read '${name}', only its own Node object`);
}

/** Why a request for anything but one object is refused. */
function getOnly({ verb, subresource }: ResourceRequest): Decision | undefined {
  if (verb !== 'get') return no('can only get individual resources of this type');
  return subresource === '' ? undefined : no('cannot get subresource');
}

function isRead(verb: string): boolean {
  return verb === 'get' || verb === 'list' || verb === 'watch';
}

function selects({ fieldSelector = '' }: ResourceRequest, field: string, value: string): boolean {
  if (!fieldSelector.includes(field)) return false;
  try {
    return parseFieldSelector(fieldSelector).exact(field) === value;
  } catch (error) {
    if (error instanceof SelectorError) return false;
    throw error;
  }
}

function no(reason: string): Decision {
  return { verdict: 'noOpinion', reason };
}

function isProvisioning(request: RequestInfo): boolean {
  if (request.kind !== 'resource' || request.exceedsOwnVolumes) return false;
  return provisioningRules.some((rule) => ruleAllows(rule, request));
}
