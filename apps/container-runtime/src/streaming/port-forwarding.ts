import { errorMessage } from '@orrery/runtime';
import type { SandboxRecord } from '../cri-service/records.ts';
import type { PortIo, RuntimeDriver } from '../cri-service/runtime-driver.ts';

/** A client's ends of one forwarded connection, whatever protocol they travel by. */
export interface ForwardedPort extends PortIo {
  /** Tells the client why there is no connection. */
  fail(text: Uint8Array): Promise<void>;
}

/** Joins the client with a port of the pod until the connection ends; never rejects. */
export async function forwardPort(
  driver: RuntimeDriver,
  sandbox: SandboxRecord,
  port: number,
  client: ForwardedPort,
  signal: AbortSignal,
): Promise<void> {
  try {
    await driver.portForward(sandbox, port, client, signal);
  } catch (error) {
    const why = errorMessage(error);
    await client.fail(new TextEncoder().encode(`error forwarding port ${port} to pod ${sandbox.id}, uid : ${why}`));
  }
}
