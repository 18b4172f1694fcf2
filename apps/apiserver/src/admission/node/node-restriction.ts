import {
  CertificateSigningRequest,
  CSINode,
  Lease,
  Node,
  PersistentVolumeClaim,
  Pod,
  PodCertificateRequest,
  ResourceSlice,
  ServiceAccount,
} from '@orrery/api';
import { readSigningRequest } from '@orrery/certificates';
import { awaited, errorMessage, type Task, type Work } from '@orrery/runtime';
import type { Authorizer } from '../../authorization/authorizer.ts';
import { nodesProvisionVolumes } from '../../authorization/node/joined-hosts.ts';
import { nodeOf } from '../../authorization/node/node-authorization.ts';
import type { AdmissionPlugin } from '../admission.ts';
import type { AdmissionAttributes } from '../admission-attributes.ts';
import { admissionForbidden } from '../admission-forbidden.ts';
import type { AdmissionReader } from '../admission-reader.ts';
import { isAbout } from '../admission-subject.ts';
import { claimStatusProblem, csiNodeProblem, leaseProblem, nodeProblem, resourceSliceProblem } from './node-objects.ts';
import { NodePods } from './node-pods.ts';
import { NodeTokens } from './node-tokens.ts';
import { PodCertificates } from './pod-certificates.ts';

const userPrefix = 'system:node:';
const kubeletSigners: ReadonlySet<string> = new Set([
  'kubernetes.io/kubelet-serving',
  'kubernetes.io/kube-apiserver-client-kubelet',
]);

/** A kubelet writes its own node, its own lease and what belongs to the pods on its node, and nothing of another's. */
export class NodeRestriction implements AdmissionPlugin {
  readonly name = 'NodeRestriction';
  private readonly pods: NodePods;
  private readonly tokens: NodeTokens;
  private readonly podCertificates: PodCertificates;

  constructor(
    private readonly reader: AdmissionReader,
    authorizer: Pick<Authorizer, 'decide'>,
  ) {
    this.pods = new NodePods(reader);
    this.tokens = new NodeTokens(reader, authorizer);
    this.podCertificates = new PodCertificates(reader);
  }

  admit(attributes: AdmissionAttributes): Work<void> {
    const node = nodeOf(attributes.user);
    if (node !== undefined && attributes.operation !== 'CONNECT') return this.restrict(attributes, node);
  }

  private *restrict(attributes: AdmissionAttributes, node: string): Task<void> {
    const { user } = attributes;
    const problem =
      node === ''
        ? `could not determine node from user ${JSON.stringify(user.name)}`
        : yield* awaited(this.problem(attributes, node));
    if (problem !== undefined) throw admissionForbidden(attributes, problem);
  }

  /** Why `node` may not do this. Throws an `ApiError` where it is no question of what the node may. */
  private problem(attributes: AdmissionAttributes, node: string): Work<string | undefined> {
    if (isAbout(attributes, Pod)) return this.pods.problem(attributes, node);
    if (isAbout(attributes, Node)) return nodeProblem(attributes, node);
    if (isAbout(attributes, PersistentVolumeClaim)) {
      // NodeVolumeGuard has checked it.
      const isProvisioning = attributes.subresource === '' && nodesProvisionVolumes(this.reader);
      return isProvisioning ? undefined : claimStatusProblem(attributes, node);
    }
    if (isAbout(attributes, ServiceAccount)) return this.tokens.problem(attributes, node);
    if (isAbout(attributes, PodCertificateRequest)) return this.podCertificates.problem(attributes, node);
    if (isAbout(attributes, Lease)) return leaseProblem(attributes, node);
    if (isAbout(attributes, CSINode)) return csiNodeProblem(attributes, node);
    if (isAbout(attributes, ResourceSlice)) return resourceSliceProblem(attributes, node);
    if (isAbout(attributes, CertificateSigningRequest)) return certificateProblem(attributes, node);
    return undefined;
  }
}

/** A kubelet asks the signers of kubelets for certificates of its own name only. */
async function certificateProblem(
  { operation, object }: AdmissionAttributes,
  node: string,
): Promise<string | undefined> {
  if (operation !== 'CREATE') return undefined;
  const { signerName, request } = (object as CertificateSigningRequest).spec;
  if (!kubeletSigners.has(signerName)) return undefined;
  try {
    const { commonName } = await readSigningRequest(request);
    const own = `${userPrefix}${node}`;
    return commonName === own ? undefined : `can only create a node CSR with CN=${own}`;
  } catch (error) {
    return `unable to parse csr: ${errorMessage(error)}`;
  }
}
