import { once } from 'node:events';
import { checkServerIdentity, connect, type PeerCertificate } from 'node:tls';
import type { KeyPair } from '@orrery/certificates';
import { errorMessage } from '@orrery/runtime';
import { NotRunningError, type RemoteLauncher } from '../admin/admin-socket.driver.ts';
import { hostApiPort } from './host-ports.ts';

const connectTimeoutMs = 4_000;

export interface RemoteHost {
  readonly node: string;
  readonly address: string;
  readonly isServer: boolean;
}

/** The launcher of another host, for `askAdmin` and `followAdmin`. `authority` is the cluster's CA. */
export function remoteLauncher(
  { node, address, isServer }: RemoteHost,
  authority: string,
  admin?: KeyPair,
): RemoteLauncher {
  const name = `${node} (${address}:${hostApiPort})`;
  return {
    name,
    async connect() {
      const socket = connect({
        host: address,
        port: hostApiPort,
        ca: authority,
        cert: admin?.certificate,
        key: admin?.key,
        // Workers get certificates for addresses only, so none can pass for a server.
        checkServerIdentity: (_, certificate) =>
          isServer ? checkServerIdentity('kubernetes', certificate) : checkWorker(node, certificate),
      }).setKeepAlive(true, connectTimeoutMs);
      const signal = AbortSignal.timeout(connectTimeoutMs);
      try {
        await once(socket, 'secureConnect', { signal });
        return socket;
      } catch (cause) {
        socket.destroy();
        throw new NotRunningError(`cannot reach ${name}: ${signal.aborted ? 'timeout' : errorMessage(cause)}`, {
          cause,
        });
      }
    },
  };
}

/** By name, because a worker may write any address into its Node, also that of another host. */
function checkWorker(node: string, { subject }: PeerCertificate): Error | undefined {
  return subject?.CN === `system:node:${node}` ? undefined : new Error('another host has its address');
}
