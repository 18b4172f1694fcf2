import { badRequest, type ResourceInfo } from '@orrery/api';
import type { registryv1 } from '@orrery/proto';
import type { UserInfo } from '../authentication/user-info.ts';
import { fenceOf } from '../fencing/term-fence.ts';
import type { ApiRequest } from '../http/api-request.ts';
import type { ResourceRequest } from '../request-info/request-info.ts';
import type { WriteOptions } from './object-store.ts';
import type { RequestNotes } from './request-notes.ts';

/** A request for a resource that exists, with all that the steps behind authorization need. */
export interface ResourceContext {
  readonly request: ApiRequest;
  readonly target: ResourceRequest;
  /** The resource in the version of the path. */
  readonly info: ResourceInfo;
  /** The same resource in the version that it is stored in. */
  readonly stored: ResourceInfo;
  readonly user: UserInfo;
  readonly notes: RequestNotes;
  /** The body of a PUT to `scale`. */
  readonly sentScale?: object | undefined;
  /** Of a write, unless causes are turned off. */
  readonly cause?: registryv1.Cause | undefined;
  /** Of a watch whose client's causes are inferred: gets the revision of each event that is sent. */
  readonly onSent?: ((revision: number) => void) | undefined;
  /** A watch calls it when it opens, and the result when it closes. */
  readonly onOpen?: (() => () => void) | undefined;
}

export type FieldValidation = 'Strict' | 'Warn' | 'Ignore';

export const eventTtlSeconds = 3_600;

/** Options of a write from the query. */
export function writeOptionsOf(context: ResourceContext): WriteOptions {
  const { stored, request, cause, notes } = context;
  const isEvent = stored.group === '' && stored.resource === 'events';
  return {
    dryRun: request.query.has('dryRun'),
    cause,
    fence: fenceOf(request),
    span: notes.span,
    ...(isEvent && { ttlSeconds: eventTtlSeconds }),
  };
}

/** The `CreateOptions` of a request, as admission webhooks see them. */
export function createOptionsOf(context: ResourceContext): Record<string, unknown> {
  return { kind: 'CreateOptions', apiVersion: 'meta.k8s.io/v1', ...optionsOf(context.request.query) };
}

/** The same for a PUT, and also for a PATCH. */
export function updateOptionsOf(context: ResourceContext): Record<string, unknown> {
  return { ...createOptionsOf(context), kind: 'UpdateOptions' };
}

function optionsOf(query: URLSearchParams): Record<string, unknown> {
  const dryRun = query.getAll('dryRun');
  const fieldManager = query.get('fieldManager');
  const fieldValidation = query.get('fieldValidation');
  return {
    ...(dryRun.length > 0 && { dryRun }),
    ...(fieldManager && { fieldManager }),
    ...(fieldValidation && { fieldValidation }),
  };
}

export function fieldValidationOf(query: URLSearchParams): FieldValidation {
  const value = query.get('fieldValidation') ?? '';
  if (value === '' || value === 'Warn') return 'Warn';
  if (value === 'Strict' || value === 'Ignore') return value;
  throw badRequest(
    `fieldValidation: Unsupported value: ${JSON.stringify(value)}: supported values: "Ignore", "Strict", "Warn"`,
  );
}
