import { isRecord } from '@orrery/api';
import { KubeconfigError, serverUrl } from '@orrery/client';
import { formatDuration, type Host, type Milliseconds, sleepOrStop, tryParseJson } from '@orrery/runtime';
import { httpProblem } from '../webhooks/http-problem.ts';
import { type HttpAnswer, type HttpExchange, HttpExchangeError, type RemoteAccess } from './http-exchange.ts';

/** Where reviews are posted, and how: the server of a kubeconfig, with its path. */
export type ReviewServer = RemoteAccess & { readonly server: string };

/** How one attempt ended: upstream's names, for metrics. */
export type AttemptResult = 'success' | 'timeout' | 'error';

export interface ReviewPostOptions {
  /** For one attempt. */
  readonly timeout: Milliseconds;
  /** Before the second attempt. Default: half a second. */
  readonly firstPause?: Milliseconds;
  /** Told of each attempt. */
  readonly observe?: (result: AttemptResult, took: Milliseconds) => void;
}

/** The other service has not answered the review. The message is in the words of upstream's client. */
export class ReviewPostError extends Error {
  override readonly name = 'ReviewPostError';

  constructor(
    message: string,
    readonly result: Exclude<AttemptResult, 'success'>,
    /** The same question may be answered a little later. */
    readonly isPassing: boolean,
    /** For so long the other service asks to be left alone. */
    readonly rest: Milliseconds = 0,
    options?: ErrorOptions,
  ) {
    super(message, options);
  }
}

/** What a kubeconfig names as its server is no address; the message is upstream's. */
export class ServerAddressError extends Error {
  override readonly name = 'ServerAddressError';
}

const answerBytesMax = 1024 * 1024;
/** Upstream's pauses between attempts: each half as long again as the one before, and up to a fifth more. */
const attemptsMax = 5;
const usualFirstPause: Milliseconds = 500;
const pauseFactor = 1.5;
const pauseJitter = 0.2;
const tooManyRequests = 429;
const serviceUnavailable = 503;
const gatewayTimeout = 504;

/** Posts reviews (`TokenReview`, `SubjectAccessReview`, `ImageReview`) to another service, again while that is busy. */
export class ReviewPost {
  private readonly url: string;

  /** Throws `ServerAddressError`. */
  constructor(
    private readonly access: ReviewServer,
    private readonly options: ReviewPostOptions,
    private readonly exchange: HttpExchange,
    private readonly host: Pick<Host, 'clock' | 'timers' | 'random'>,
  ) {
    const url = addressOf(access);
    // As upstream's client does for each request with a deadline.
    url.searchParams.set('timeout', formatDuration(options.timeout));
    this.url = url.href;
  }

  /** The answered review. Rejects with `ReviewPostError`. `signal`: the caller has left. */
  async send(review: object, signal: AbortSignal = new AbortController().signal): Promise<Record<string, unknown>> {
    const body = JSON.stringify(review);
    let pause = this.options.firstPause ?? usualFirstPause;
    for (let attempt = 1; ; attempt += 1) {
      try {
        return await this.attempt(body, signal);
      } catch (error) {
        if (!(error instanceof ReviewPostError) || !error.isPassing || attempt === attemptsMax) throw error;
        // The caller would not wait for longer than one attempt may take.
        if (error.rest > this.options.timeout) throw error;
        const usual = pause * (1 + pauseJitter * this.host.random.next());
        await sleepOrStop(this.host.timers, Math.max(usual, error.rest), signal);
        if (signal.aborted) throw error;
      }
      pause *= pauseFactor;
    }
  }

  private async attempt(body: string, signal: AbortSignal): Promise<Record<string, unknown>> {
    const { clock } = this.host;
    const { timeout, observe } = this.options;
    const began = clock.monotonic();
    let result: AttemptResult = 'error';
    try {
      const question = { url: this.url, body, access: this.access, timeout, bytesMax: answerBytesMax, signal };
      const review = reviewOf(await this.exchange(question));
      result = 'success';
      return review;
    } catch (error) {
      const failure = error instanceof HttpExchangeError ? withoutAnswer(error) : error;
      if (failure instanceof ReviewPostError) result = failure.result;
      throw failure;
    } finally {
      observe?.(result, clock.monotonic() - began);
    }
  }
}

/** What an answered review says; nothing where it has no `status`. */
export function answeredStatus({ status }: Readonly<Record<string, unknown>>): Record<string, unknown> {
  return isRecord(status) ? status : {};
}

function addressOf(access: ReviewServer): URL {
  try {
    return serverUrl(access);
  } catch (cause) {
    throw cause instanceof KubeconfigError ? new ServerAddressError(cause.message, { cause }) : cause;
  }
}

function withoutAnswer(cause: HttpExchangeError): ReviewPostError {
  const { message, kind } = cause;
  return new ReviewPostError(message, kind === 'timeout' ? 'timeout' : 'error', kind === 'reset', 0, { cause });
}

function reviewOf(answer: HttpAnswer): Record<string, unknown> {
  const { status: code, body } = answer;
  const review = tryParseJson(body);
  if (code < 200 || code > 206) {
    const problem = isRecord(review) && typeof review.message === 'string' ? review.message : httpProblem(code, body);
    const seconds = /^\d+$/.test(answer.retryAfter ?? '') ? Number(answer.retryAfter) : 0;
    const result = code === gatewayTimeout ? 'timeout' : 'error';
    throw new ReviewPostError(problem, result, isPassing(answer), seconds * 1000);
  }
  if (!isRecord(review)) throw new ReviewPostError("couldn't get version/kind; json parse error", 'error', false);
  return review;
}

/** The other service is busy, or something behind it, or it says that it will answer later. One that is out of service is so for longer. */
function isPassing({ status, retryAfter }: HttpAnswer): boolean {
  return status === tooManyRequests || (status >= 500 && status !== serviceUnavailable) || retryAfter !== undefined;
}
