import { type ApiObject, copyJson, isRecord, type ResourceInfo, ScaleManagers, type ScalePaths } from '@orrery/api';
import type { AdmissionAttributes } from './admission-attributes.ts';
import { type ScaleView, scaleOf, withReplicas } from './scale.ts';

/** The same request as admission is to see it: with `scale` the objects are Scales, as the client sends them. */
export function admissionView(attributes: AdmissionAttributes): AdmissionAttributes {
  const { object, old, requested, subresource } = attributes;
  if (subresource !== 'scale' || object === undefined || object.kind === 'Scale') return attributes;
  const paths = requested.custom?.scale;
  return { ...attributes, object: asScale(object, paths), old: old && asScale(old, paths) };
}

/** Before the Scale is merged into its workload, it is what the client sent, and has the managers of the replicas. */
export function mutatingView(attributes: AdmissionAttributes): AdmissionAttributes {
  const view = admissionView(attributes);
  if (view === attributes) return view;
  const { sentScale, namespace, requested } = attributes;
  const object = { ...view.object, ...copyJson(sentScale ?? {}) } as ApiObject & Pick<ScaleView, 'spec'>;
  if (namespace !== '') object.metadata.namespace = namespace;
  if (object.spec.replicas) addManagers(object, attributes.object, requested);
  if (view.old) addManagers(view.old, attributes.old, requested);
  return { ...view, object };
}

function addManagers(scale: ApiObject, workload: ApiObject | undefined, info: ResourceInfo): void {
  const entries = new ScaleManagers(info, workload?.metadata.managedFields).ofScale();
  if (entries) scale.metadata.managedFields = entries;
}

/** Brings what admission has changed about the view back into the request. */
export function takeBackView(attributes: AdmissionAttributes, view: AdmissionAttributes): void {
  const { object, requested } = attributes;
  if (view === attributes || object === undefined) return;
  const { spec } = view.object as ApiObject & { readonly spec?: unknown };
  const replicas = Number((isRecord(spec) ? spec.replicas : undefined) ?? 0);
  Object.assign(object, withReplicas(object, replicas, requested.custom?.scale));
}

function asScale(object: ApiObject, paths: ScalePaths | undefined): ApiObject {
  return copyJson(scaleOf(object, paths)) as unknown as ApiObject;
}
