import type { Bus, Subjects } from '@orrery/bus';
import { askOnBus } from '@orrery/chaos';

/** A `Reply` of `@orrery/chaos` in JSON. */
export interface RelayedReply {
  readonly base64?: string;
  readonly refusal?: string;
}

/** The launcher's answer to `/chaos/TOPIC.SERVICE.INSTANCE/BASE64`: it puts the question on its bus, which may lie inside its process. */
export async function relay(
  { bus, subjects }: { readonly bus: Bus; readonly subjects: Subjects },
  subject: string,
  base64: string,
): Promise<RelayedReply> {
  if (!/^(chaos|status)(\.[^.*>\s]+){2}$/.test(subject)) throw new Error(`"${subject}" is no subject for chaos`);
  const { data, refusal } = await askOnBus(bus, `${subjects.cluster}.${subject}`, Buffer.from(base64, 'base64url'));
  return { base64: data && Buffer.from(data).toString('base64url'), refusal };
}
