import {
  keyOf,
  type ObjectKey,
  type Pod,
  type PodCertificateProjection,
  PodCertificateRequest,
  ServiceAccount,
} from '@orrery/api/objects';
import { newStubRequest } from '@orrery/certificates';
import { ownerReference } from '@orrery/client';
import { holdTime, type Milliseconds, parseTime } from '@orrery/runtime';
import { VolumeError } from '../volume-error.ts';
import type { VolumeTools } from '../volume-plugin.ts';

/** PEM. */
interface Credential {
  readonly key: string;
  readonly chain: string;
  readonly refreshAt: Milliseconds;
  readonly expiresAt: Milliseconds;
  /** Reasons of the events about it so far. */
  readonly warned: Set<string>;
}

const overdueAfter: Milliseconds = 600_000;

/** Both are there during a renewal. */
interface Progress {
  issued?: Credential;
  asked?: { readonly request: ObjectKey; readonly key: string };
  /** Final, also when the request has been cleaned up. */
  rejection?: string;
}

/** Makes keys for pods, and has signers certify them by PodCertificateRequests. A kubelet that starts anew asks anew. */
export class PodCertificates {
  /** By pod uid, then by the place of the source. */
  private readonly pods = new Map<string, Map<string, Progress>>();

  constructor(private readonly tools: VolumeTools) {}

  /** Takes the next step, and answers the newest credential. Throws `VolumeError` before the first, and after a refusal. */
  async current(pod: Pod, place: string, source: PodCertificateProjection): Promise<Credential> {
    const progress = this.pods.getOrInsert(pod.metadata.uid, new Map()).getOrInsert(place, {});
    await this.collect(pod, progress);
    if (progress.issued) this.warnIfLate(pod, progress.issued);
    if (progress.rejection !== undefined) throw new VolumeError(progress.rejection);
    if (this.tools.host.clock.now() >= (progress.issued?.refreshAt ?? 0))
      progress.asked ??= await this.ask(pod, source);
    if (progress.issued === undefined) throw new VolumeError('credential bundle is not issued yet');
    return progress.issued;
  }

  forget(podUid: string): void {
    this.pods.delete(podUid);
  }

  private warnIfLate(pod: Pod, { refreshAt, expiresAt, warned }: Credential): void {
    const warnAfter = (time: Milliseconds, reason: string, message: string) => {
      if (this.tools.host.clock.now() <= time || warned.has(reason)) return;
      warned.add(reason);
      this.tools.events.event(pod, 'Warning', reason, message);
    };
    warnAfter(refreshAt + overdueAfter, 'CertificateOverdueForRefresh', 'PodCertificate refresh overdue');
    warnAfter(expiresAt, 'CertificateExpired', 'PodCertificate expired');
  }

  private async collect(pod: Pod, progress: Progress): Promise<void> {
    const { asked } = progress;
    if (asked === undefined) return;
    // A node that reads a request which is gone is refused; a list tells that it is gone.
    const { items } = await this.tools.api.list(PodCertificateRequest, {
      namespace: asked.request.namespace,
      fieldSelector: `spec.nodeName=${this.tools.nodeName},metadata.name=${asked.request.name}`,
    });
    const {
      conditions: [outcome] = [],
      certificateChain: chain = '',
      beginRefreshAt = '',
      notAfter = '',
    } = items[0]?.status ?? {};
    if (outcome?.type === 'Issued') {
      const times = { refreshAt: parseTime(beginRefreshAt) ?? 0, expiresAt: parseTime(notAfter) ?? Infinity };
      progress.issued = { key: asked.key, chain, ...times, warned: new Set() };
    } else if (outcome) {
      progress.rejection = `PodCertificateRequest was permanently ${outcome.type.toLowerCase()}: reason="${outcome.reason}" message="${outcome.message}"`;
      this.tools.events.event(pod, 'Warning', outcome.type, progress.rejection);
    }
    if (outcome || items.length === 0) progress.asked = undefined;
  }

  private async ask(pod: Pod, source: PodCertificateProjection): Promise<Progress['asked']> {
    const { api, host, node, nodeName } = this.tools;
    const { namespace = '', name: podName, uid: podUID } = pod.metadata;
    const { serviceAccountName = 'default' } = pod.spec;
    const account = await api.get(ServiceAccount, { namespace, name: serviceAccountName });
    const { key, request } = await holdTime(host.timers, newStubRequest(source.keyType));
    const created = await api.create(PodCertificateRequest, {
      metadata: { namespace, generateName: 'req-', ownerReferences: [ownerReference(pod)] },
      spec: {
        signerName: source.signerName,
        podName,
        podUID,
        serviceAccountName,
        serviceAccountUID: account?.metadata.uid ?? '',
        nodeName,
        nodeUID: node.lister.list()[0]?.metadata.uid ?? '',
        maxExpirationSeconds: source.maxExpirationSeconds,
        unverifiedUserAnnotations: source.userAnnotations,
        stubPKCS10Request: request,
      },
    });
    return { request: keyOf(created), key };
  }
}
