import { Node, Pod, type PodCertificateRequest, ServiceAccount, unknownFailure } from '@orrery/api';
import type { AdmissionAttributes } from '../admission-attributes.ts';
import type { AdmissionReader } from '../admission-reader.ts';
import { quoted } from './node-objects.ts';

type Spec = PodCertificateRequest['spec'];

const mirrorAnnotation = 'kubernetes.io/config.mirror';

/**
 * A kubelet asks for certificates of the pods that run on its node, as they are. What another look at the cluster may show differently is no
 * refusal but a failure (`ApiError`), so that the kubelet tries again.
 */
export class PodCertificates {
  constructor(private readonly reader: Pick<AdmissionReader, 'find'>) {}

  async problem(attributes: AdmissionAttributes, node: string): Promise<string | undefined> {
    const { operation, subresource, namespace, object } = attributes;
    if (operation !== 'CREATE') return `unexpected operation ${operation}`;
    if (subresource !== '') return `unexpected subresource ${subresource}`;
    const { spec } = object as PodCertificateRequest;
    if (spec.nodeName !== node) {
      return `PodCertificateRequest.Spec.NodeName=${quoted(spec.nodeName)}, which is not the requesting node ${quoted(node)}`;
    }
    await this.checkNode(spec, namespace);
    const problem = await this.podProblem(spec, namespace);
    if (problem === undefined) await this.checkAccount(spec, namespace);
    return problem;
  }

  private async checkNode({ nodeName, nodeUID, podName }: Spec, namespace: string): Promise<void> {
    const node = await this.reader.find(Node, '', nodeName);
    if (node === undefined) throw missing('node', nodeName, nodeName);
    if (node.metadata.uid === nodeUID) return;
    throw unknownFailure(
      `PodCertificateRequest for pod ${quoted(`${namespace}/${podName}`)} names node UID ${quoted(nodeUID)}, inconsistent with the running node (${quoted(node.metadata.uid)})`,
    );
  }

  private async podProblem(spec: Spec, namespace: string): Promise<string | undefined> {
    const { podName, podUID, nodeName, serviceAccountName } = spec;
    const subject = quoted(`${namespace}/${podName}`);
    const pod = await this.reader.find(Pod, namespace, podName);
    if (pod === undefined) throw missing('pod', `${namespace}/${podName}`, podName);
    if (pod.metadata.uid !== podUID) {
      throw unknownFailure(
        `PodCertificateRequest for pod ${subject} contains pod UID (${quoted(podUID)}) which differs from running pod ${quoted(pod.metadata.uid)}`,
      );
    }
    if (pod.spec.nodeName !== nodeName) {
      return `pod ${subject} is not running on node ${quoted(nodeName)} named in the PodCertificateRequest`;
    }
    if (pod.metadata.annotations?.[mirrorAnnotation] !== undefined) return `pod ${subject} is a mirror pod`;
    const { serviceAccountName: running = '' } = pod.spec;
    if (running === serviceAccountName) return undefined;
    return `PodCertificateRequest for pod ${subject} contains serviceAccountName (${quoted(serviceAccountName)}) that differs from running pod (${quoted(running)})`;
  }

  private async checkAccount(spec: Spec, namespace: string): Promise<void> {
    const { podName, serviceAccountName, serviceAccountUID } = spec;
    const account = await this.reader.find(ServiceAccount, namespace, serviceAccountName);
    if (account === undefined) {
      throw missing('service account', `${namespace}/${serviceAccountName}`, serviceAccountName, 'serviceaccount');
    }
    if (account.metadata.uid === serviceAccountUID) return;
    throw unknownFailure(
      `PodCertificateRequest for pod ${quoted(`${namespace}/${podName}`)} names service account UID ${quoted(serviceAccountUID)}, which differs from the running service account (${quoted(account.metadata.uid)})`,
    );
  }
}

function missing(what: string, shown: string, name: string, resource = what) {
  return unknownFailure(
    `while retrieving ${what} ${quoted(shown)} named in the PodCertificateRequest: ${resource} ${quoted(name)} not found`,
  );
}
