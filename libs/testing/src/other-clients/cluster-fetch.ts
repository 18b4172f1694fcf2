import type { Bus, Subjects } from '@orrery/bus';
import { type ApiTransportRequest, BusApiTransport } from '@orrery/client';
import type { Milliseconds, Timers } from '@orrery/runtime';
import { dispatcherOf } from './undici-dispatcher.ts';

/** As much of `@kubernetes/client-node`'s `KubeConfig` as `attach` uses. */
export interface KubeConfigLike {
  loadFromClusterAndUser(
    cluster: { name: string; server: string; skipTLSVerify: boolean },
    user: { name: string },
  ): void;
  applySecurityAuthentication(context: never): Promise<void>;
}

/** A `fetch` that reaches a test cluster's API server without sockets, so virtual time cannot overtake a request. The URL's host is ignored. */
export interface ClusterFetch {
  (input: string | URL | Request, init?: RequestInit): Promise<Response>;
  /** The same for another user, such as `system:serviceaccount:default:operator`. */
  as(user: string): ClusterFetch;
  /** Makes the clients, watches and informers of a `KubeConfig` of `@kubernetes/client-node` 2 use this `fetch`. */
  attach<Config extends KubeConfigLike>(config: Config): Config;
}

const server = 'https://orrery.invalid';
const timeoutMs: Milliseconds = 60_000;

export function clusterFetch(bus: Bus, subjects: Subjects, timers: Timers, user = 'system:admin'): ClusterFetch {
  const send = async (input: string | URL | Request, init?: RequestInit): Promise<Response> => {
    const request = new Request(typeof input === 'string' ? new URL(input, server) : input, init);
    const { pathname, search, searchParams } = new URL(request.url);
    const header = (name: string): string => request.headers.get(name) ?? '';
    if (header('impersonate-user'))
      throw new TypeError('cluster.fetch does not impersonate; use cluster.fetch.as(user)');
    const message: ApiTransportRequest = {
      method: request.method as ApiTransportRequest['method'],
      path: pathname + search,
      contentType: header('content-type'),
      accept: header('accept'),
      body: new Uint8Array(await request.arrayBuffer()),
    };
    // The signal of a `Request` stops following the caller's once the request has been garbage collected.
    const signal = init?.signal ?? request.signal;
    signal.throwIfAborted();
    const transport = new BusApiTransport(bus, subjects.api(user), timers, timeoutMs, header('user-agent'));
    const options = { signal, ...(searchParams.has('watch') && { silenceMaxMs: timeoutMs }) };
    const { status, contentType = '', body } = await transport.open(message, options);
    return new Response(streamOf(body), { status, headers: { 'content-type': contentType } });
  };
  const attach = <Config extends KubeConfigLike>(config: Config): Config => {
    const dispatcher = dispatcherOf(send);
    config.loadFromClusterAndUser({ name: 'orrery', server, skipTLSVerify: false }, { name: user });
    config.applySecurityAuthentication = async (context: { setDispatcher?(dispatcher: object): void }) => {
      if (!context.setDispatcher) throw new TypeError('cluster.fetch.attach needs @kubernetes/client-node 2 or later');
      context.setDispatcher(dispatcher);
    };
    return config;
  };
  return Object.assign(send, { as: (other: string) => clusterFetch(bus, subjects, timers, other), attach });
}

function streamOf(chunks: AsyncIterable<Uint8Array>): ReadableStream<Uint8Array> {
  const iterator = chunks[Symbol.asyncIterator]();
  return new ReadableStream({
    async pull(controller) {
      let next = await iterator.next();
      while (next.value?.length === 0) next = await iterator.next();
      if (next.done) controller.close();
      else controller.enqueue(next.value);
    },
    // Not awaited: it queues behind a read that waits for the next event.
    cancel: () => void iterator.return?.().catch(() => undefined),
  });
}
