import type { ApiObject, Pause, ResourceInfo } from '@orrery/api';
import type { UserInfo } from '../authentication/user-info.ts';

export type AdmissionOperation = 'CREATE' | 'UPDATE' | 'DELETE' | 'CONNECT';

/** What admission is asked about. */
export interface AdmissionAttributes {
  readonly operation: AdmissionOperation;
  /** The resource in the version of the request's path. */
  readonly requested: ResourceInfo;
  /** The stored version of the resource, which `object` and `old` are in. */
  readonly info: ResourceInfo;
  /** `''` for the object itself. */
  readonly subresource: string;
  /** `''` for cluster-scoped objects. */
  readonly namespace: string;
  /** `''` where the name is still to be generated. */
  readonly name: string;
  /** The object to be; with CONNECT the options of the connection; nothing with DELETE. Changed in place by `admit`, and by nobody else. */
  readonly object: ApiObject | undefined;
  /** The object as it stands; nothing with CREATE and CONNECT. Never changed. */
  readonly old: ApiObject | undefined;
  /** `CreateOptions`, `UpdateOptions` or `DeleteOptions` of the request. */
  readonly options: Readonly<Record<string, unknown>>;
  /** The body of a PUT to `scale`, which mutating admission gets as it is. */
  readonly sentScale?: object | undefined;
  /** The verb that the request was authorized for: `operation` and `options` do not tell a patch from an update. */
  readonly verb?: string;
  readonly user: UserInfo;
  readonly dryRun: boolean;
  /** Aborts when the client is gone. */
  readonly signal?: AbortSignal;
  /** Adds a `Warning` header to the answer; a text that is there already is not repeated. */
  warn(text: string): void;
  /** Adds to the annotations of the request's audit event. */
  annotate(key: string, value: string): void;
  /** Reports the time of a webhook call, in milliseconds of the clock, which the latency SLI leaves out. */
  waited?(from: number, until: number): void;
  /** Await it between long computations: other requests get their turn. */
  readonly yieldIfBusy?: Pause;
}
