import { type Bus, isUnanswered, type Subjects } from '@orrery/bus';
import { storagev1 } from '@orrery/proto';
import type { Milliseconds } from '@orrery/runtime';

/** Sends a request to one member over the bus; `undefined` where no response comes. */
export async function askMember(
  { bus, subjects }: { readonly bus: Bus; readonly subjects: Subjects },
  member: string,
  operation: storagev1.Request['operation'],
  timeoutMs: Milliseconds,
): Promise<storagev1.Response['result']> {
  const request = storagev1.Request.encode({ requestId: '', operation }).finish();
  try {
    return storagev1.Response.decode(await bus.request(subjects.kvMember(member), request, { timeoutMs })).result;
  } catch (error) {
    if (!isUnanswered(error)) throw error;
    return undefined;
  }
}
