import { type ChannelOptions, Client, credentials, type ServiceError, status } from '@grpc/grpc-js';
import type { Random } from '@orrery/runtime';
import {
  type Asked,
  type AskOptions,
  askEtcd,
  type EtcdCall,
  NO_ANSWER,
  type Operation,
  type StorageAccess,
} from '@orrery/sim';

/** Members come back within a second, and a connection into a cut network must not count as one. */
export const channelOptions: ChannelOptions = {
  'grpc.use_local_subchannel_pool': 1,
  'grpc.initial_reconnect_backoff_ms': 50,
  'grpc.min_reconnect_backoff_ms': 50,
  'grpc.max_reconnect_backoff_ms': 250,
  'grpc.keepalive_time_ms': 2_000,
  'grpc.keepalive_timeout_ms': 1_000,
};

/** Storage's requests through etcd's gRPC API. That API has no request ids: what got no answer is not asked again. */
export class EtcdAccess implements StorageAccess {
  readonly #clients: ReadonlyMap<string, Client>;

  constructor(
    endpoints: ReadonlyMap<string, string>,
    private readonly random: Random,
  ) {
    const insecure = credentials.createInsecure();
    this.#clients = new Map(
      [...endpoints].map(([member, endpoint]) => [member, new Client(endpoint, insecure, channelOptions)]),
    );
  }

  async ask(operation: Operation, { member = this.#anyMember(), timeoutMs }: AskOptions): Promise<Asked> {
    const client = this.#clients.get(member);
    if (client === undefined) throw new Error(`there is no member ${member}`);
    try {
      return { ...(await askEtcd(operation, callOf(client, Date.now() + timeoutMs))), member };
    } catch (error) {
      if (!isServiceError(error)) throw error;
      return NO_ANSWER;
    }
  }

  close(): void {
    for (const client of this.#clients.values()) client.close();
  }

  #anyMember(): string {
    const names = [...this.#clients.keys()];
    return names[this.random.integer(names.length)] ?? '';
  }
}

type Done<Answer> = (error: ServiceError | null, answer: Answer) => void;

/** The answer of one call. Rejects with the call's `ServiceError`. */
export function answer<Answer>(call: (done: Done<Answer>) => unknown): Promise<Answer> {
  return new Promise((resolve, reject) => {
    call((error, value) => (error === null ? resolve(value) : reject(error)));
  });
}

export function isServiceError(error: unknown): error is ServiceError {
  return error instanceof Error && 'code' in error && 'details' in error;
}

function callOf(client: Client, deadline: number): EtcdCall {
  return async ({ path, requestStream, requestSerialize, responseDeserialize }, request) => {
    if (!requestStream) {
      return answer((done) =>
        client.makeUnaryRequest(path, requestSerialize, responseDeserialize, request, { deadline }, done as never),
      );
    }
    const stream = client.makeBidiStreamRequest(path, requestSerialize, responseDeserialize, { deadline });
    stream.write(request);
    try {
      for await (const response of stream) return response;
      throw Object.assign(new Error('the stream ended without a response'), { code: status.UNAVAILABLE, details: '' });
    } finally {
      stream.on('error', () => {});
      stream.cancel();
    }
  };
}
