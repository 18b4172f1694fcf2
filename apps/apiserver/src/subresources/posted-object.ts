import { type ApiObject, isRecord } from '@orrery/api';
import { type Clock, formatTime } from '@orrery/runtime';
import { attributesOf } from '../admission/admission.ts';
import type { AdmissionAttributes } from '../admission/admission-attributes.ts';
import { fieldManagerOf } from '../registry/field-manager-name.ts';
import { adoptNamespace } from '../registry/object-metadata.ts';
import { createOptionsOf, type ResourceContext, writeOptionsOf } from '../registry/resource-context.ts';

/** For the admission of an object that is created and never stored. */
export function creationAttributes(context: ResourceContext, object: ApiObject): AdmissionAttributes {
  const options = createOptionsOf(context);
  return {
    ...attributesOf(context, writeOptionsOf(context).dryRun),
    operation: 'CREATE',
    object,
    old: undefined,
    options,
  };
}

/** Gives a Binding, an Eviction or a TokenRequest its namespace and managed fields. Each pod's start has two of them, so no field manager runs. */
export function completePosted(context: ResourceContext, object: ApiObject, clock: Clock): void {
  adoptNamespace(object, context);
  const { labels, annotations } = object.metadata;
  const { spec, target, deleteOptions } = object as { spec?: object; target?: object; deleteOptions?: object };
  const fieldsV1 = {
    ...((labels || annotations) && { 'f:metadata': fieldsOf({ labels, annotations }) }),
    ...(spec && { 'f:spec': fieldsOf(spec) }),
    ...(target && { 'f:target': {} }),
    ...(deleteOptions && fieldsOf({ deleteOptions })),
  };
  if (Object.keys(fieldsV1).length === 0) return;
  const { subresource } = context.target;
  const writer = { manager: fieldManagerOf(context), operation: 'Update', apiVersion: object.apiVersion };
  object.metadata.managedFields = [
    { ...writer, time: formatTime(clock.now()), fieldsType: 'FieldsV1', fieldsV1, ...(subresource && { subresource }) },
  ];
}

function fieldsOf(record: object): Record<string, object> {
  const fields: Record<string, object> = {};
  for (const [name, value] of Object.entries(record)) {
    // A TokenRequest has `boundObjectRef` even when it is empty, so nobody creates it.
    if (isRecord(value)) fields[`f:${name}`] = { ...(name !== 'boundObjectRef' && { '.': {} }), ...fieldsOf(value) };
    else if (value !== undefined && value !== null) fields[`f:${name}`] = {};
  }
  return fields;
}
