import {
  deviceProtection,
  isReservedForPod,
  keyOf,
  keyText,
  type ObjectKey,
  Pod,
  type PodResourceClaim,
  type PodResourceClaimStatus,
  ResourceClaim,
  ResourceClaimTemplate,
  resourceClaimName,
  resourceClaimsOfPod,
} from '@orrery/api/objects';
import { controllerOf, type EventRecorder, type Informers, isControlledBy, type Lister } from '@orrery/client';
import { done, isPodTerminal, type Outcome, type ReconcileContext, Reconciler, watch } from '@orrery/controller';
import { errorMessage } from '@orrery/runtime';
import { claimFromTemplate, isMadeFor } from './generated-claim.ts';
import { planRelease } from './plan-release.ts';

const claimIndex = 'claims for devices';
const templateIndex = 'templates of claims for devices';
/** Keys of pods begin with it, those of claims have no slash in their name. */
const podPrefix = 'pod/';

/** Makes the claims for devices that pods get from templates, and takes devices back from pods that are done. */
@Reconciler({
  for: ResourceClaim,
  watches: [
    watch(Pod, (pod) =>
      pod.spec.resourceClaims ? [podKey(pod), ...resourceClaimsOfPod(pod)] : resourceClaimsOfPod(pod),
    ),
    watch(ResourceClaim, (claim, informers) => podsBy(claimIndex, claim, informers)),
    watch(ResourceClaimTemplate, (template, informers) => podsBy(templateIndex, template, informers)),
  ],
  name: 'resourceclaim-controller',
})
export class ResourceClaimReconciler {
  private readonly claims: Lister<ResourceClaim>;
  private readonly templates: Lister<ResourceClaimTemplate>;
  private readonly pods: Lister<Pod>;

  constructor(
    informers: Informers,
    private readonly events: EventRecorder,
  ) {
    const indexes = { [claimIndex]: claimsOfPod, [templateIndex]: templatesOfPod };
    this.claims = informers.for(ResourceClaim).lister;
    this.templates = informers.for(ResourceClaimTemplate).lister;
    this.pods = informers.for(Pod, { indexes }).lister;
  }

  async reconcile(key: ObjectKey, context: ReconcileContext): Promise<Outcome> {
    if (key.name.startsWith(podPrefix)) {
      const pod = this.pods.get({ namespace: key.namespace, name: key.name.slice(podPrefix.length) });
      if (pod !== undefined && pod.metadata.deletionTimestamp === undefined) await this.reconcilePod(pod, context);
      return done();
    }
    const claim = this.claims.get(key);
    if (claim !== undefined) await this.reconcileClaim(claim, context);
    return done();
  }

  private async reconcilePod(pod: Pod, context: ReconcileContext): Promise<void> {
    if (isDone(pod)) return;
    const made: PodResourceClaimStatus[] = [];
    for (const entry of pod.spec.resourceClaims ?? []) {
      if (context.signal.aborted) return;
      try {
        const claim = await this.claimFor(pod, entry, context);
        if (claim !== undefined) made.push({ name: entry.name, resourceClaimName: claim.metadata.name });
      } catch (error) {
        const message = `PodResourceClaim ${entry.name}: ${errorMessage(error)}`;
        this.events.event(pod, 'Warning', 'FailedResourceClaimCreation', message);
        throw error;
      }
    }
    if (made.length > 0) {
      const body = { metadata: { uid: pod.metadata.uid }, status: { resourceClaimStatuses: made } };
      await context.api.patch(Pod, keyOf(pod), { type: 'strategic', body }, { subresource: 'status' });
    }
    if (pod.spec.nodeName) await this.reserve(pod, context);
  }

  /** The claim from the entry's template of which the pod does not know yet; made where there is none. */
  private async claimFor(
    pod: Pod,
    entry: PodResourceClaim,
    { api }: ReconcileContext,
  ): Promise<ResourceClaim | undefined> {
    const { resourceClaimTemplateName: templateName } = entry;
    const name = resourceClaimName(pod, entry);
    if (templateName === undefined || name === '') return undefined;
    const { namespace = '' } = pod.metadata;
    const known = name && this.claims.get({ namespace, name });
    if (known && isControlledBy(known, pod)) return undefined;
    const orphan = this.claims.ownedBy(pod).find((claim) => isMadeFor(claim, entry.name));
    if (orphan !== undefined) return orphan;
    const template = this.templates.get({ namespace, name: templateName });
    if (template === undefined) throw new MissingTemplateError(templateName);
    return api.create(ResourceClaim, claimFromTemplate(pod, entry.name, template));
  }

  /** The scheduler does so for the pods that it places; others come to their node without it. */
  private async reserve(pod: Pod, { api }: ReconcileContext): Promise<void> {
    for (const key of resourceClaimsOfPod(pod)) {
      const claim = this.claims.get(key);
      if (claim?.status.allocation === undefined || isReservedForPod(claim, pod)) continue;
      const { name, uid } = pod.metadata;
      const reservedFor = [...(claim.status.reservedFor ?? []), { resource: 'pods', name, uid }];
      await api.updateStatus(ResourceClaim, { ...claim, status: { ...claim.status, reservedFor } });
    }
  }

  private async reconcileClaim(claim: ResourceClaim, context: ReconcileContext): Promise<void> {
    const gone = new Set<string>();
    for (const { apiGroup, resource, name, uid } of claim.status.reservedFor ?? []) {
      const isPod = !apiGroup && resource === 'pods';
      if (isPod && (await this.isGone({ namespace: claim.metadata.namespace ?? '', name }, uid, context)))
        gone.add(uid);
    }
    const { status, isFree } = planRelease(claim, ({ uid }) => gone.has(uid));
    const released = status ? await context.api.updateStatus(ResourceClaim, { ...claim, status }) : claim;
    if (isFree) {
      const finalizers = released.metadata.finalizers?.filter((one) => one !== deviceProtection);
      await context.api.update(ResourceClaim, { ...released, metadata: { ...released.metadata, finalizers } });
    }
    if ((released.status.reservedFor ?? []).length === 0) await this.deleteLeftOver(released, context);
  }

  /** Whether the pod will never use its devices again. Only the API server knows of one that the cache does not have yet. */
  private async isGone(key: ObjectKey, uid: string, { api }: ReconcileContext): Promise<boolean> {
    const pod = this.pods.get(key) ?? (await api.get(Pod, key));
    return pod?.metadata.uid !== uid || isDone(pod);
  }

  /** A claim from a template goes with its pod's work, which may be long before the pod itself. */
  private async deleteLeftOver(claim: ResourceClaim, { api }: ReconcileContext): Promise<void> {
    const owner = controllerOf(claim);
    if (owner?.kind !== 'Pod' || owner.apiVersion !== 'v1' || claim.metadata.deletionTimestamp) return;
    const pod = this.pods.get({ namespace: claim.metadata.namespace ?? '', name: owner.name });
    if (pod === undefined || (pod.metadata.uid === owner.uid && !isDone(pod))) return;
    await api.delete(ResourceClaim, keyOf(claim), { preconditions: { uid: claim.metadata.uid } });
  }
}

/** The template that a pod names does not exist. */
export class MissingTemplateError extends Error {
  override readonly name = 'MissingTemplateError';
  constructor(template: string) {
    const cause = `resourceclaimtemplate.resource.k8s.io "${template}" not found`;
    super(`resource claim template "${template}": ${cause}`);
  }
}

function isDone(pod: Pod): boolean {
  return isPodTerminal(pod) || (pod.metadata.deletionTimestamp !== undefined && !pod.spec.nodeName);
}

function podKey({ metadata }: Pod): ObjectKey {
  return { namespace: metadata.namespace ?? '', name: `${podPrefix}${metadata.name}` };
}

function claimsOfPod(pod: Pod): string[] {
  return resourceClaimsOfPod(pod).map(keyText);
}

function templatesOfPod({ metadata, spec }: Pod): string[] {
  return (spec.resourceClaims ?? []).flatMap(({ resourceClaimTemplateName: name }) =>
    name === undefined ? [] : [keyText({ namespace: metadata.namespace ?? '', name })],
  );
}

function podsBy(index: string, object: ResourceClaim | ResourceClaimTemplate, informers: Informers): ObjectKey[] {
  return informers
    .for(Pod)
    .lister.byIndex(index, keyText(keyOf(object)))
    .map(podKey);
}
