import { CriError } from '@orrery/cri';
import { errorMessage, type Milliseconds, onLoopback } from '@orrery/runtime';
import type { PortIo } from '../cri-service/runtime-driver.ts';
import { namespaceTool } from '../local-network/namespace-tools.driver.ts';
import { SocketAgent } from '../local-network/socket-agent.driver.ts';
import { joinPort } from '../streaming/join-port.ts';

/** Clients such as browsers open their connections in bursts, which then share one process. */
const agentIdleMax: Milliseconds = 30_000;

/** Connections to ports on the loopback of sandboxes. */
export class PodPorts {
  private readonly agents = new Map<string, SocketAgent>();

  /** `network` is the file of the sandbox's network namespace, and `undefined` for this process's own. */
  async forward(
    sandboxId: string,
    network: string | undefined,
    port: number,
    io: PortIo,
    signal: AbortSignal,
  ): Promise<void> {
    const agent = this.agents.getOrInsertComputed(sandboxId, () => {
      const enter = network === undefined ? [] : [namespaceTool('nsenter'), `--net=${network}`, '--'];
      return new SocketAgent({ enter }, agentIdleMax);
    });
    const socket = await onLoopback((host) => agent.connect({ host, port }, signal)).catch((error: unknown) => {
      const reason = errorMessage(error).replace(
        /^connect ECONNREFUSED (.*)/,
        'dial tcp $1: connect: connection refused',
      );
      throw new CriError('unknown', `failed to connect to localhost:${port} inside namespace: ${reason}`);
    });
    await joinPort(socket, io, signal);
  }

  /** The agent would keep the sandbox's namespace alive. */
  async release(sandboxId: string): Promise<void> {
    const agent = this.agents.get(sandboxId);
    this.agents.delete(sandboxId);
    await agent?.stop();
  }

  async stop(): Promise<void> {
    await Promise.all([...this.agents.keys()].map((id) => this.release(id)));
  }
}
