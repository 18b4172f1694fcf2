import { UsageError } from '@orrery/cluster/basics';
import { errorMessage } from '@orrery/runtime';

/** For `catch`: says why a port of the host cannot be opened. */
export function explaining(address: string, port: number): (cause: { code?: string }) => never {
  return (cause) => {
    const reasons: Record<string, string> = {
      EADDRINUSE: 'another process listens there; stop it, or choose another port',
      EACCES: `choose a port from 1024, or run sudo sysctl -w net.ipv4.ip_unprivileged_port_start=${port}`,
    };
    throw new UsageError(
      `cannot open port ${port} of ${address}: ${reasons[cause.code ?? ''] ?? errorMessage(cause)}`,
      { cause },
    );
  };
}
