import { type ApiObject, internal } from '@orrery/api/objects';

export type WriteFault = 'error' | 'kill-before-write' | 'conflict' | 'kill-after-write' | 'lost-response';

/** One write of a controller, in this process or in another. */
export interface FaultedWrite<Response> {
  /** Offers the trial's plan a chance. */
  strikes(fault: WriteFault): boolean;
  /** The object that is written, if it exists. */
  read(): Promise<ApiObject | undefined> | ApiObject | undefined;
  /** Sends a merge patch for that object as another user. */
  patch(body: object): Promise<unknown>;
  send(): Promise<Response>;
  /** These two return or throw what the controller gets instead of the response. */
  kill(): Promise<Response> | Response;
  loseResponse(): Promise<Response> | Response;
}

/** Carries a write out, with the faults that strike before and after it. */
export async function writeWithFaults<Response>(write: FaultedWrite<Response>): Promise<Response> {
  if (write.strikes('error')) throw injectedError();
  if (write.strikes('kill-before-write')) return write.kill();
  const existing = await write.read();
  if (existing && write.strikes('conflict')) await write.patch(conflictPatch(existing));
  const response = await write.send();
  if (write.strikes('kill-after-write')) return write.kill();
  return write.strikes('lost-response') ? write.loseResponse() : response;
}

export function injectedError(): Error {
  return internal('injected fault: api-error');
}

/** A real write, so that the controller also gets its event. It changes `managedFields`, because controllers copy labels and annotations. */
export function conflictPatch({ apiVersion, metadata }: ApiObject): object {
  const fieldsV1 = { 'f:metadata': { 'f:annotations': { [`f:touched-${metadata.resourceVersion}`]: {} } } };
  const entry = { manager: 'somebody-else', operation: 'Update', apiVersion, fieldsType: 'FieldsV1', fieldsV1 };
  const others = metadata.managedFields?.filter(({ manager }) => manager !== entry.manager) ?? [];
  return { metadata: { managedFields: [...others, entry] } };
}
