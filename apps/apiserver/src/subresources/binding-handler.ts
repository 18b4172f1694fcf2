import {
  type ApiObject,
  type Binding,
  badRequest,
  conflict,
  fieldErrorsText,
  inRelease,
  type Pod,
  type ResourceInfo,
  releaseOf,
  unknownFailure,
  validateBindingTarget,
} from '@orrery/api';
import { formatTime, type Host, type Task } from '@orrery/runtime';
import type { AdmissionChain } from '../admission/admission.ts';
import { type ApiResponse, jsonResponse } from '../http/api-response.ts';
import { negotiate } from '../negotiation/accept.ts';
import { decodeBody } from '../negotiation/request-body.ts';
import { checkNameParameter } from '../registry/name-parameter.ts';
import type { ObjectDecoder } from '../registry/object-decoder.ts';
import { dropSystemFields, failedPrecondition } from '../registry/object-metadata.ts';
import type { CurrentObject, ObjectStore } from '../registry/object-store.ts';
import { MissingObject } from '../registry/object-updater.ts';
import { type ResourceContext, writeOptionsOf } from '../registry/resource-context.ts';
import { successStatus } from '../registry/success-status.ts';
import { checkWriteOptions } from '../registry/write-options.ts';
import { completePosted, creationAttributes } from './posted-object.ts';

const bindingKind = { group: '', version: 'v1', kind: 'Binding' };

/** `pods/binding` and `bindings`: gives a pod to a node, once. */
export class BindingHandler {
  constructor(
    private readonly pods: ResourceInfo,
    private readonly objects: ObjectStore,
    private readonly decoder: ObjectDecoder,
    private readonly admission: AdmissionChain,
    private readonly host: Host,
  ) {}

  *handle(context: ResourceContext): Task<ApiResponse> {
    negotiate(context.request.header('accept'), 'plain');
    checkWriteOptions(context, 'CreateOptions');
    const { request, target } = context;
    const body = decodeBody(request.body, request.header('content-type'), bindingKind.kind);
    const shaped = this.decoder.shape(body, bindingKind, 'api.core.v1.Binding', context);
    context.notes.sent(shaped);
    const binding = shaped as unknown as Binding;
    const name = binding.metadata?.name ?? '';
    if (target.name !== '' && target.name !== name) {
      throw badRequest('name in URL does not match name in Binding object');
    }
    // Only the subresource keeps the UID as a precondition.
    if (target.subresource === '') dropSystemFields(binding as unknown as ApiObject);
    yield* this.admit(context, binding);
    const findings = inRelease(releaseOf(this.pods), () => validateBindingTarget(binding));
    // Upstream does not make a proper status of these.
    if (findings.length > 0) throw unknownFailure(fieldErrorsText(findings));
    checkNameParameter(name);
    const address = { stored: this.pods, namespace: target.namespace, name };
    const result = yield* this.objects.change(address, writeOptionsOf(context), (current) => ({
      kind: 'put',
      object: this.bound({ ...context, info: this.pods, target: { ...target, name } }, current, binding),
    }));
    return jsonResponse({ ...successStatus(this.pods, result), code: 201 }, 201);
  }

  private *admit(context: ResourceContext, binding: Binding): Task<void> {
    const object = binding as unknown as ApiObject;
    completePosted(context, object, this.host.clock);
    const attributes = creationAttributes(context, object);
    yield* this.admission.admit(attributes);
    yield* this.admission.validate(attributes);
  }

  private bound(context: ResourceContext, current: CurrentObject | undefined, binding: Binding): ApiObject {
    if (current === undefined) throw new MissingObject(context);
    const pod = current.object as Pod;
    const { name } = pod.metadata;
    const refuse = (detail: string) => conflict({ group: '', resource: 'pods/binding' }, name, detail);
    const { uid, resourceVersion } = binding.metadata ?? {};
    if (uid && uid !== pod.metadata.uid) throw failedPrecondition(context, 'UID', uid, pod.metadata.uid);
    if (resourceVersion && resourceVersion !== pod.metadata.resourceVersion)
      throw failedPrecondition(context, 'ResourceVersion', resourceVersion, pod.metadata.resourceVersion);
    if (pod.metadata.deletionTimestamp !== undefined)
      throw refuse(`pod ${name} is being deleted, cannot be assigned to a host`);
    if (pod.spec.nodeName) throw refuse(`pod ${name} is already assigned to node ${JSON.stringify(pod.spec.nodeName)}`);
    if (pod.spec.schedulingGates?.length) throw refuse(`pod ${name} has non-empty .spec.schedulingGates`);
    pod.spec.nodeName = binding.target.name ?? '';
    if (releaseOf(this.pods).has('ClearingNominatedNodeNameAfterBinding')) delete pod.status.nominatedNodeName;
    pod.metadata.annotations = merged(pod.metadata.annotations, binding.metadata?.annotations);
    if (releaseOf(this.pods).has('PodTopologyLabelsAdmission'))
      pod.metadata.labels = merged(pod.metadata.labels, binding.metadata?.labels);
    pod.status.conditions = scheduled(pod, formatTime(this.host.clock.now()));
    return pod;
  }
}

function merged(
  own: Record<string, string> | undefined,
  added: Record<string, string> | undefined,
): Record<string, string> | undefined {
  return own === undefined && added === undefined ? undefined : { ...own, ...added };
}

function scheduled(pod: Pod, now: string): NonNullable<Pod['status']['conditions']> {
  const others = (pod.status.conditions ?? []).filter((condition) => condition.type !== 'PodScheduled');
  const condition = { type: 'PodScheduled', status: 'True', lastProbeTime: null as never, lastTransitionTime: now };
  return [...others, condition];
}
