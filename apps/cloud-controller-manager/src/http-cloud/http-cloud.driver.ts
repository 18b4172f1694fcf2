import http from 'node:http';
import https from 'node:https';
import { isRecord, keyText, type LoadBalancerIngress, type ObjectKey } from '@orrery/api/objects';
import { type Milliseconds, type Timers, withDeadline } from '@orrery/runtime';
import { type BoundedResponse, boundedRequest } from '@orrery/runtime/http';
import type { Cloud, Instance, LoadBalancer, PodRoute } from '../cloud.ts';

const patience: Milliseconds = 30_000;
const answerLengthMax = 1 << 20;
const [notFound, notImplemented] = [404, 501];

/** A cloud behind four HTTP requests, which docs/guides/network.md describes. The API server checks the values of its answers when they are written. */
export class HttpCloud implements Cloud {
  constructor(
    private readonly url: string,
    private readonly timers: Timers,
    private readonly stopping: AbortSignal,
  ) {}

  async instance({ name }: { readonly name: string }): Promise<Instance | undefined> {
    const answer = await this.ask('GET', `/instances/${name}`, [notFound, notImplemented]);
    if (typeof answer === 'number') return answer === notFound ? undefined : {};
    const instance = objectIn(answer);
    const { state = 'running', addresses = [] } = instance;
    if (!['running', 'stopped', 'gone'].includes(state as string))
      throw new Error(`the cloud's "state" must be running, stopped or gone`);
    mustBeObjects('addresses', addresses);
    return instance;
  }

  async ensureLoadBalancer(balancer: LoadBalancer): Promise<LoadBalancerIngress[] | undefined> {
    const answer = await this.ask('PUT', `/load-balancers/${keyText(balancer)}`, [notImplemented], balancer);
    return typeof answer === 'number' ? undefined : mustBeObjects('ingress', objectIn(answer).ingress);
  }

  async deleteLoadBalancer(service: ObjectKey): Promise<void> {
    await this.ask('DELETE', `/load-balancers/${keyText(service)}`, [notFound, notImplemented]);
  }

  async keepRoutes(routes: readonly PodRoute[]): Promise<boolean> {
    return (await this.ask('PUT', '/routes', [notImplemented], { routes })) !== notImplemented;
  }

  /** The text of a successful answer, or one of the `expected` other statuses. Errors end up in events, so they leave out the URL and its password. */
  private async ask(
    method: string,
    path: string,
    expected: readonly number[],
    body?: object,
  ): Promise<string | number> {
    const exchange = this.exchange(method, path, body);
    this.timers.hold?.(exchange);
    const { status, text } = await exchange.catch((cause: NodeJS.ErrnoException) => {
      throw new Error(`the cloud does not answer ${method} ${path}: ${cause.message || cause.code}`, { cause });
    });
    if (status < 300) return text;
    if (expected.includes(status)) return status;
    throw new Error(`the cloud answers ${method} ${path} with ${status}: ${text.trim().slice(0, 200)}`);
  }

  private async exchange(method: string, path: string, body: object | undefined): Promise<BoundedResponse> {
    const url = new URL(this.url);
    url.pathname = url.pathname.replace(/\/$/, '') + path;
    const options = { method, agent: false, headers: { 'content-type': 'application/json' } };
    const send = (signal: AbortSignal) =>
      boundedRequest({
        open: () => (url.protocol === 'https:' ? https : http).request(url, { ...options, signal }),
        body: body && JSON.stringify(body),
        bytesMax: answerLengthMax,
      });
    return withDeadline(this.timers, patience, send, this.stopping);
  }
}

function objectIn(text: string): Readonly<Record<string, unknown>> {
  const message = `the cloud's answer is no JSON object: ${text.slice(0, 100)}`;
  let value: unknown;
  try {
    value = JSON.parse(text);
  } catch (cause) {
    throw new Error(message, { cause });
  }
  if (!isRecord(value)) throw new Error(message);
  return value;
}

function mustBeObjects(field: string, value: unknown): object[] {
  if (Array.isArray(value) && value.every(isRecord)) return value;
  throw new Error(`the cloud's "${field}" must be a list of objects`);
}
