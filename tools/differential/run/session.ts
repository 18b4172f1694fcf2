import { hash } from 'node:crypto';
import { setTimeout as sleep } from 'node:timers/promises';
import { type ApiConnection, type ApiRequest, type ApiResponse, bodyText, parsedJson } from './api-connection.ts';
import { Dice } from './dice.ts';
import { type Verdict, verdictOf } from './verdict.ts';

const waitTimeoutMs = 60_000;

/** One compared response. */
export interface Case {
  /** Unique in its script. */
  readonly label: string;
  readonly request: string;
  readonly verdict: Verdict;
}

export interface CheckedRequest extends ApiRequest {
  /** Replaces what the server chooses at random, such as a cluster IP, in the response's text. */
  readonly mask?: (text: string) => string;
}

/** A script's access to one server. It does not say which, so that both get the same requests. */
export class Session {
  /** A DNS label: the script's own namespace, and a prefix for its cluster-scoped names. */
  readonly namespace: string;
  readonly dice: Dice;
  readonly connection: ApiConnection;
  readonly cases: Case[] = [];
  private readonly labelCounts = new Map<string, number>();

  constructor(connection: ApiConnection, script: string, seed: string) {
    this.connection = connection;
    this.namespace = `n${hash('sha256', script).slice(0, 8)}`;
    this.dice = new Dice(`${seed}/${script}`);
  }

  /** Sends a request whose response is compared. */
  async check(label: string, request: CheckedRequest): Promise<ApiResponse> {
    const response = await this.connection.send(request);
    const text = request.mask?.(response.text) ?? response.text;
    this.add(
      label,
      requestText(request),
      text === response.text ? response : { ...response, text, body: parsedJson(text) },
    );
    return response;
  }

  /** Compares something else, such as the review that a webhook received, as a returned object. It has no status code to count. */
  observe(label: string, value: unknown): void {
    this.add(label, '', { code: 200, headers: {}, text: '', body: value });
  }

  /** Sends a request that is not compared, and returns the response's body. Throws unless it succeeds. */
  async prepare(request: ApiRequest): Promise<unknown> {
    const { code, text, body } = await this.connection.send(request);
    if (code < 200 || code > 299) throw new Error(`${request.method ?? 'GET'} ${request.path}: ${code} ${text}`);
    return body;
  }

  /** Repeats a request: upstream gives no signal when its informers have seen a CRD, a webhook or a policy. */
  async until(request: ApiRequest, holds: (response: ApiResponse) => boolean): Promise<ApiResponse> {
    const deadline = performance.now() + waitTimeoutMs;
    for (let backoffMs = 20; ; backoffMs = Math.min(500, backoffMs * 2)) {
      const response = await this.connection.send(request);
      if (holds(response)) return response;
      if (performance.now() > deadline)
        throw new Error(`timeout on ${request.path}: ${response.code} ${response.text}`);
      await sleep(backoffMs);
    }
  }

  private add(label: string, request: string, response: ApiResponse): void {
    const count = (this.labelCounts.get(label) ?? 0) + 1;
    this.labelCounts.set(label, count);
    this.cases.push({ label: count === 1 ? label : `${label} #${count}`, request, verdict: verdictOf(response) });
  }
}

function requestText({ method = 'GET', path, contentType, headers, body }: ApiRequest): string {
  return [method, path, contentType, bodyText(headers), bodyText(body)].filter(Boolean).join(' ');
}
