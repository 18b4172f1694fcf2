import {
  type ApiObject,
  deepEqual,
  isNotFound,
  type LookupKey,
  type ResourceType,
  type Secret,
} from '@orrery/api/objects';
import type { ApiClient, EventRecorder } from '@orrery/client';
import { conditionOf, withCondition } from '@orrery/controller';
import type { Host, Milliseconds } from '@orrery/runtime';
import { certManagerAccount } from './cert-manager-account.ts';
import type { Certificate, Condition, Issuer } from './cert-manager-kinds.ts';
import type { Installation } from './installation.ts';

export const fieldManager = certManagerAccount.controller;

/** What one pass over cert-manager's objects works with. */
export interface Pass extends Installation {
  readonly api: ApiClient;
  readonly signal: AbortSignal;
  readonly events: EventRecorder;
  readonly host: Pick<Host, 'clock' | 'timers'>;
  /** The time by which TLS checks certificates. */
  readonly realNow: Milliseconds;
  /** Reads it from the API. A change of it then causes another pass. */
  secret(key: LookupKey): Promise<Secret | undefined>;
  /** Records a Warning event, unless the last pass had the same. */
  warn(object: ApiObject, reason: string, message: string): void;
  /** Works on one object. A failure becomes its Event and fails the pass, but only after the other objects. */
  attempt<T>(object: ApiObject, work: () => Promise<T>): Promise<T | undefined>;
}

/** Empty where the CRD is missing. */
export async function listInstalled<T extends ApiObject>(api: ApiClient, type: ResourceType<T>): Promise<T[]> {
  try {
    return (await api.list(type)).items;
  } catch (error) {
    if (isNotFound(error)) return [];
    throw error;
  }
}

/** Its status comes from a real cert-manager, an import or a test, with which there must be no contest. */
export function hasOtherManager({ metadata, status }: Certificate | Issuer): boolean {
  const writers = (metadata.managedFields ?? []).filter(({ subresource }) => subresource === 'status');
  const ofReady = writers.filter(({ fieldsV1 }) => JSON.stringify(fieldsV1 ?? {}).includes('Ready'));
  if (ofReady.some(({ manager }) => manager !== fieldManager)) return true;
  return (
    conditionOf(status?.conditions, 'Ready') !== undefined && !writers.some(({ manager }) => manager === fieldManager)
  );
}

/** Writes the status where it differs. `Issuing` stays only if it is among `conditions`. */
export async function writeStatus<T extends Certificate | Issuer>(
  { api, host }: Pass,
  type: ResourceType<T>,
  object: T,
  { conditions: wanted = [], ...fields }: NonNullable<Certificate['status']>,
): Promise<T> {
  const observedGeneration = object.metadata.generation;
  const kept = (object.status?.conditions ?? []).filter(({ type }) => type !== 'Issuing' || conditionOf(wanted, type));
  const conditions = wanted.reduce<Condition[]>(
    (all, one) => withCondition(all, { ...one, observedGeneration }, host.clock.now()),
    kept,
  );
  const status = { ...object.status, ...fields, conditions };
  return deepEqual(status, object.status) ? object : api.updateStatus(type, { ...object, status }, { fieldManager });
}

export function warnOfIgnored(pass: Pass, object: ApiObject, paths: readonly string[]): void {
  if (paths.length > 0)
    pass.warn(object, 'SimulatedCertManager', `cert-manager is simulated, and ignores ${paths.join(', ')}`);
}
