import { askOnBus, type Reply } from '@orrery/chaos';
import type { ClusterLauncher } from '@orrery/cluster';
import { statusv1 } from '@orrery/proto';
import { errorMessage } from '@orrery/runtime';

/** A `Reply` of `@orrery/chaos` in JSON. */
export interface RelayedReply {
  readonly base64?: string;
  readonly refusal?: string;
}

/** The launcher's answer to `/chaos/TOPIC.SERVICE.INSTANCE/BASE64`: it puts the question on its bus, which may lie inside its process. */
export async function relay(launcher: ClusterLauncher, subject: string, base64: string): Promise<RelayedReply> {
  if (!/^(chaos|status)(\.[^.*>\s]+){2}$/.test(subject)) throw new Error(`"${subject}" is no subject for chaos`);
  const [topic = '', service, instance = ''] = subject.split('.');
  if (topic === 'chaos') launcher.pace.alert();
  const request = Buffer.from(base64, 'base64url');
  const { data, refusal } = await (service === 'nats'
    ? askBroker(launcher, topic, instance, request)
    : askOnBus(launcher.bus, `${launcher.subjects.cluster}.${subject}`, request));
  return { base64: data && Buffer.from(data).toString('base64url'), refusal };
}

/** The launcher responds for a NATS server, without the bus. */
export async function askBroker(
  launcher: ClusterLauncher,
  topic: string,
  name: string,
  request: Uint8Array,
): Promise<Reply> {
  try {
    if (topic === 'chaos') return { data: await launcher.brokerFaults.get(name)?.respond(request) };
    const { healthy, state, message } = await launcher.unit(name).status();
    const status = statusv1.StatusResponse.fromPartial({ healthy, checks: [{ healthy, message: message || state }] });
    return { data: statusv1.StatusResponse.encode(status).finish() };
  } catch (error) {
    return { refusal: errorMessage(error) };
  }
}
