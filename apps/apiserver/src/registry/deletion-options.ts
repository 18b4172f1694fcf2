import {
  type ApiError,
  apiVersionOf,
  badRequest,
  booleanParameter,
  checkShape,
  type FieldError,
  invalid,
  invalidValue,
  notSupported,
  releaseOf,
  unknownFailure,
} from '@orrery/api';
import { integerParameter } from '../http/query-parameters.ts';
import { decodeBody } from '../negotiation/request-body.ts';
import { unregisteredKind } from '../type-meta/type-meta.ts';
import { claimedKind } from './built-in-kind-check.ts';
import type { DeletionOptions } from './deletion.ts';
import type { ResourceContext } from './resource-context.ts';
import { dryRunErrors } from './write-options.ts';

const optionsKind = { group: 'meta.k8s.io', version: 'v1', kind: 'DeleteOptions' };
const policies = ['Foreground', 'Background', 'Orphan'];

/** The valid options of a DELETE. With a body the query is ignored, as upstream: the body's `dryRun` replaces that of the query. */
export function deletionOptionsOf(context: ResourceContext): DeletionOptions {
  const { body, query } = context.request;
  const options = body.length > 0 ? fromBody(context) : fromQuery(query);
  const error = deletionOptionsError(options);
  if (error) throw error;
  query.delete('dryRun');
  if (options.dryRun?.length) query.set('dryRun', 'All');
  return options;
}

export function deletionOptionsError({
  propagationPolicy,
  orphanDependents,
  dryRun = [],
}: DeletionOptions): ApiError | undefined {
  const errors: FieldError[] = [];
  if (propagationPolicy !== undefined && orphanDependents !== undefined)
    errors.push(
      invalidValue(
        'propagationPolicy',
        propagationPolicy,
        'orphanDependents and deletionPropagation cannot be both set',
      ),
    );
  if (propagationPolicy !== undefined && !policies.includes(propagationPolicy))
    errors.push(notSupported('propagationPolicy', propagationPolicy, [...policies, 'nil']));
  errors.push(...dryRunErrors(dryRun));
  return errors.length > 0 ? invalid(optionsKind, '', errors) : undefined;
}

function fromBody({ request, notes, info }: ResourceContext): DeletionOptions {
  const failure = releaseOf(info).has('undecodableDeleteOptionsAreBadRequests') ? badRequest : unknownFailure;
  const { value, floatLiterals } = decodeBody(request.body, request.header('content-type'), optionsKind.kind, failure);
  const claimed = claimedKind(value, optionsKind);
  if (typeof claimed === 'string') throw failure(claimed);
  if (claimed.kind !== optionsKind.kind) {
    const scheme = 'pkg/apis/meta/internalversion/scheme/register.go:27';
    throw failure(unregisteredKind(apiVersionOf(claimed), claimed.kind, scheme));
  }
  const {
    pruned,
    typeErrors: [typeError],
  } = checkShape('apimachinery.pkg.apis.meta.v1.DeleteOptions', value, '', undefined, { floatLiterals });
  if (typeError !== undefined) throw failure(typeError);
  notes.sent(pruned as object);
  return pruned as DeletionOptions;
}

function fromQuery(query: URLSearchParams): DeletionOptions {
  const gracePeriodSeconds = integerParameter(query, 'gracePeriodSeconds', { bits: 64 });
  const orphanDependents = booleanParameter(query, 'orphanDependents');
  const policy = query.get('propagationPolicy');
  const preconditions = ['uid', 'resourceVersion']
    .filter((name) => query.has(name))
    .map((name) => [name, query.get(name)]);
  return {
    ...(gracePeriodSeconds !== undefined && { gracePeriodSeconds }),
    ...(orphanDependents !== undefined && { orphanDependents }),
    ...(policy !== null && { propagationPolicy: policy as DeletionOptions['propagationPolicy'] }),
    ...(preconditions.length > 0 && { preconditions: Object.fromEntries(preconditions) }),
    ...(query.has('dryRun') && { dryRun: query.getAll('dryRun') }),
  };
}
