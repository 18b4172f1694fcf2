import type { IncomingMessage } from 'node:http';
import { accessOptions } from '@orrery/client';
import { DeadlineExceededError, holdTime, type Milliseconds, type Timers, withDeadline } from '@orrery/runtime';
import { HttpConnections, readBody, sendRequest } from '@orrery/runtime/http';
import { connectionProblem } from '../webhooks/connection-problem.ts';
import { type HttpAnswer, type HttpExchange, HttpExchangeError, type HttpQuestion } from './http-exchange.ts';
import { shownUrl } from './shown-url.ts';

/** Hops from one address to the next that are followed for a GET, as Go's client does. */
const redirectsMax = 10;
const redirects: ReadonlySet<number> = new Set([301, 302, 303, 307, 308]);

/** As long as upstream's client keeps a connection that nobody uses. */
const idleMax: Milliseconds = 90_000;

export interface HttpExchangeOptions {
  /** For servers that are asked all the time; the connections keep no process alive. Default: each question has a connection of its own. */
  readonly keepsConnections?: boolean;
}

export function httpExchange(timers: Timers, { keepsConnections = false }: HttpExchangeOptions = {}): HttpExchange {
  const connections = new HttpConnections({
    environment: process.env,
    ...(keepsConnections && { keepAlive: true, timeout: idleMax }),
  });
  return async (question) => {
    const { signal: canceled } = question;
    try {
      const answer = (signal: AbortSignal) => holdTime(timers, answerOf(question, connections, signal));
      return await withDeadline(timers, question.timeout, answer, canceled);
    } catch (cause) {
      const verb = question.body === undefined ? 'Get' : 'Post';
      const { problem, kind } = failureOf(cause, canceled);
      throw new HttpExchangeError(`${verb} ${JSON.stringify(shownUrl(question.url))}: ${problem}`, kind, { cause });
    }
  };
}

function failureOf(
  cause: unknown,
  canceled: AbortSignal | undefined,
): { problem: string; kind: HttpExchangeError['kind'] } {
  if (cause instanceof DeadlineExceededError) return { problem: cause.message, kind: 'timeout' };
  if (canceled?.aborted) return { problem: 'context canceled', kind: 'other' };
  return { problem: connectionProblem(cause), kind: isReset(cause) ? 'reset' : 'other' };
}

/** A connection that ended in order (`socket hang up`) is none that was reset. */
function isReset(cause: unknown): boolean {
  return cause instanceof Error && 'code' in cause && cause.code === 'ECONNRESET' && cause.message !== 'socket hang up';
}

async function answerOf(
  question: HttpQuestion,
  connections: HttpConnections,
  signal: AbortSignal,
): Promise<HttpAnswer> {
  let url = new URL(question.url);
  let { access } = question;
  for (let hops = 0; hops <= redirectsMax; hops += 1) {
    const response = await send(url, { ...question, access }, connections, signal);
    const { statusCode = 0, headers } = response;
    if (question.body !== undefined || !redirects.has(statusCode) || headers.location === undefined) {
      return {
        status: statusCode,
        contentType: headers['content-type'] ?? '',
        retryAfter: headers['retry-after'],
        body: await readBody(response, question.bytesMax),
      };
    }
    response.destroy();
    const next = new URL(headers.location, url);
    if (url.protocol === 'https:' && next.protocol !== 'https:') throw new Error('redirected from https to http');
    // What proves this server to one is not for another.
    if (next.host !== url.host)
      access = { certificateAuthority: access.certificateAuthority, proxyUrl: access.proxyUrl };
    url = next;
  }
  throw new Error(`stopped after ${redirectsMax} redirects`);
}

async function send(
  url: URL,
  question: HttpQuestion,
  connections: HttpConnections,
  signal: AbortSignal,
): Promise<IncomingMessage> {
  const body = question.body === undefined ? undefined : Buffer.from(question.body);
  const headers = {
    accept: 'application/json, */*',
    'user-agent': 'kube-apiserver',
    ...(body && { 'content-type': 'application/json', 'content-length': body.length }),
  };
  const options = await accessOptions(question.access, headers, signal);
  return sendRequest(() => connections.request(url, { ...options, method: body ? 'POST' : 'GET' }), body);
}
