import type { NatsTls } from '@orrery/bus';
import type { Disk } from '@orrery/runtime';
import type { KeyPair } from '@orrery/service';

/** What a broker and its clients prove themselves with, each to the other. */
export interface BrokerCertificates {
  /** Signs both, and nothing else: whoever it signs is let in, and then asked for a user's password. */
  readonly authority: Pick<KeyPair, 'certificate'>;
  /** Holds for the names and addresses that clients reach the broker by. */
  readonly server: KeyPair;
  readonly client: KeyPair;
}

/** In the broker's folder. Certificate and key share a file, so that nobody reads one that does not fit the other. */
const files = { authority: 'ca.pem', server: 'server.pem', client: 'client.pem' };

export async function writeCertificates(disk: Disk, certificates: BrokerCertificates): Promise<void> {
  const { authority, server, client } = certificates;
  await Promise.all([
    disk.writeFile(files.authority, Buffer.from(authority.certificate)),
    disk.writeFile(files.server, Buffer.from(`${server.certificate}\n${server.key}`)),
    disk.writeFile(files.client, Buffer.from(`${client.certificate}\n${client.key}`)),
  ]);
}

/** Paths for the broker itself; `folder` is the broker's. */
export function serverTls(folder: string): { readonly caFile: string; readonly certFile: string } {
  return { caFile: `${folder}/${files.authority}`, certFile: `${folder}/${files.server}` };
}

/** For clients on the broker's machine. */
export function clientTls(folder: string): NatsTls {
  const file = `${folder}/${files.client}`;
  // The groups that a nats-server 2.9 knows: making a key for Node's first one costs more than all the rest of the handshake.
  return { caFile: `${folder}/${files.authority}`, certFile: file, keyFile: file, ecdhCurve: 'X25519:prime256v1' };
}
