import { Client, credentials, Metadata, type ServiceError, status } from '@grpc/grpc-js';
import { holdTime, type Milliseconds, type Timers } from '@orrery/runtime';
import type { UnaryMethod } from '../storage/etcd/etcd-client.driver.ts';

const channelOptions = {
  'grpc.default_authority': 'localhost',
  // Connections of our own: shared ones would keep the back-off of others.
  'grpc.use_local_subchannel_pool': 1,
  'grpc.initial_reconnect_backoff_ms': 100,
  'grpc.max_reconnect_backoff_ms': 1_000,
};

/** Calls a plugin over its unix socket. Connects at the first call, and waits as long as `timeout` for a plugin that is not there yet. */
export class PluginClient {
  private readonly client: Client;

  /** `path`: of the socket; `@name` has no file. */
  constructor(
    path: string,
    private readonly timeout: Milliseconds,
    private readonly timers: Timers,
    private readonly ErrorClass: new (message: string, options: ErrorOptions) => Error = Error,
  ) {
    const socket = path.startsWith('@') ? `\0${path.slice(1)}` : path;
    this.client = new Client(`unix:${socket}`, credentials.createInsecure(), channelOptions);
  }

  close(): void {
    this.client.close();
  }

  call<Request, Answer>(method: UnaryMethod<Request, Answer>, request: Request): Promise<Answer> {
    const { path, requestSerialize, responseDeserialize } = method;
    const settings = { deadline: Date.now() + this.timeout };
    const patient = new Metadata({ waitForReady: true });
    const answered = new Promise<Answer>((resolve, reject) => {
      const done = (error: ServiceError | null, answer?: Answer): void => {
        if (error === null && answer !== undefined) resolve(answer);
        else reject(new this.ErrorClass(errorText(error), { cause: error }));
      };
      this.client.makeUnaryRequest(path, requestSerialize, responseDeserialize, request, patient, settings, done);
    });
    return holdTime(this.timers, answered);
  }
}

/** As Go's gRPC words it. */
function errorText(error: ServiceError | null): string {
  const { code = status.INTERNAL, details = 'an answer without content' } = error ?? {};
  const words = (status[code] ?? 'UNKNOWN').toLowerCase().split('_');
  const name = words.map((word) => `${word.charAt(0).toUpperCase()}${word.slice(1)}`).join('');
  const text = code === status.DEADLINE_EXCEEDED ? 'context deadline exceeded' : details;
  return `rpc error: code = ${name} desc = ${text}`;
}
