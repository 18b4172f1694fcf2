import type * as cri from '@orrery/proto/cri';
import { errorMessage, type Host } from '@orrery/runtime';
import type { Cri, CriEndpoint } from './cri.ts';
import { CriError } from './cri.ts';
import { callUnary, forwardingCri, type UnaryMethod } from './cri-methods.ts';

/**
 * Runtime and kubelet in one process: calls go straight through. Messages are handed over, not copied: who has sent or received one does
 * not change it.
 */
export class InProcessCriEndpoint implements CriEndpoint {
  private served: { implementation: Cri; gone: AbortController } | undefined;

  /** The endpoint as one process sees it: what it serves there, or has connected to, ends with it. */
  seenBy({ death }: Pick<Host, 'death'>): CriEndpoint {
    return {
      serve: async (implementation) => {
        const served = await this.serve(implementation);
        death?.addEventListener('abort', () => void served.stop());
        return served;
      },
      connect: async () => {
        const connection = await this.connect();
        death?.addEventListener('abort', () => connection.close());
        return connection;
      },
    };
  }

  async serve(implementation: Cri): Promise<{ stop(): Promise<void> }> {
    if (this.served) throw new CriError('alreadyExists', 'a container runtime already serves this endpoint');
    const served = { implementation, gone: new AbortController() };
    this.served = served;
    return {
      stop: async () => {
        if (this.served === served) this.served = undefined;
        served.gone.abort();
      },
    };
  }

  async connect(): Promise<Cri & { close(): void }> {
    const closed = new AbortController();
    const reach = () => {
      if (closed.signal.aborted) throw new CriError('unavailable', 'the connection to the container runtime is closed');
      if (!this.served) throw new CriError('unavailable', 'no container runtime serves this endpoint');
      return this.served;
    };
    const forward = (method: UnaryMethod, request: unknown) => {
      try {
        return callUnary(reach().implementation, method, request).catch(rejectAsCriError);
      } catch (error) {
        return rejectAsCriError(error);
      }
    };
    return forwardingCri(forward, {
      async *getContainerEvents(request: cri.GetEventsRequest, signal: AbortSignal) {
        const { implementation, gone } = reach();
        yield* implementation.getContainerEvents(request, AbortSignal.any([signal, gone.signal, closed.signal]));
      },
      close: () => closed.abort(),
    });
  }
}

/** As over gRPC, where a caller gets any other error of the runtime with the code `unknown`. */
function rejectAsCriError(cause: unknown): Promise<never> {
  return Promise.reject(cause instanceof CriError ? cause : new CriError('unknown', errorMessage(cause), { cause }));
}
