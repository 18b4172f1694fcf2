import type { ApiObject } from '@orrery/api/objects';
import type { Bus, Subjects } from '@orrery/bus';
import {
  type ApiTransport,
  type ApiTransportRequest,
  type ApiTransportResponse,
  ApiUnreachableError,
  BusApiTransport,
  failureOf,
  RestApiClient,
} from '@orrery/client';
import { mortalBus } from '@orrery/cluster';
import { type Host, Life, type Milliseconds, mortalHost, never } from '@orrery/runtime';
import type { TestConnection } from '../test-cluster.ts';
import { injectedError, writeWithFaults } from '../trials/write-faults.ts';
import { type AnsweredCall, type ApiCall, callOf, changeOf } from './api-call.ts';

export type RequestFault = 'kill-after-write' | 'kill-before-write' | 'error' | 'lost-answer' | 'conflict' | 'slow';

export interface FaultyProcessOptions {
  /** Decides, at each place where a fault can strike, whether it does. Faults behind a write see what it has changed. */
  strikes(fault: RequestFault, call: AnsweredCall): boolean;
  /** Told of each answer before the process gets it. */
  answered?(call: AnsweredCall): Promise<void>;
  /** Default `system:admin`. */
  readonly user?: string;
}

export const slowness: Milliseconds = 2000;
/** Each request takes time, or a controller that never ends its requests would keep virtual time from moving. */
const latency: Milliseconds = 1;
const answerTimeout: Milliseconds = 60_000;

/** One life of a controller's process, whose requests meet faults. A killed one gets no answer and no timer any more, so not even its `catch` runs. */
export class FaultyProcess {
  readonly host: Host;
  readonly bus: Bus;
  readonly subjects: Subjects;
  readonly api: RestApiClient;
  /** Requests that are under way. */
  pendingCount = 0;
  private readonly life: Life;
  private readonly own: BusApiTransport;
  /** Somebody else, with all rights. */
  private readonly other: ApiTransport;

  /** The connection ends with the process. */
  constructor(
    { host, bus, subjects }: TestConnection,
    private readonly options: FaultyProcessOptions,
  ) {
    this.life = new Life(host.timers);
    this.host = mortalHost(host, this.life);
    this.bus = mortalBus(bus, this.life);
    this.subjects = subjects;
    const { timers } = this.host;
    const transportOf = (user = 'system:admin') =>
      new BusApiTransport(this.bus, subjects.api(user), timers, answerTimeout);
    this.own = transportOf(options.user);
    this.other = transportOf();
    const open: ApiTransport['open'] = async (request, given) => {
      if (given?.silenceMaxMs !== undefined) return this.own.open(request, given);
      const { status, body } = await this.send(request);
      return { status, body: inOnePart(body) };
    };
    this.api = new RestApiClient({ send: (request) => this.send(request), open }, timers);
  }

  get isDead(): boolean {
    return this.life.isOver;
  }

  kill(): void {
    this.life.end();
  }

  private async send(request: ApiTransportRequest): Promise<ApiTransportResponse> {
    if (this.isDead) return never();
    const call = callOf(request);
    if (call === undefined) return this.own.send(request);
    this.pendingCount += 1;
    try {
      await this.host.timers.sleep(this.options.strikes('slow', call) ? slowness : latency);
      if (call.isWrite) return await this.write(request, call);
      if (this.options.strikes('error', call)) throw injectedError();
      return await this.own.send(request);
    } finally {
      this.pendingCount -= 1;
    }
  }

  private write(request: ApiTransportRequest, call: ApiCall): Promise<ApiTransportResponse> {
    const { options } = this;
    let before: ApiObject | undefined;
    let answered: AnsweredCall = call;
    const readOrPatch = async (patch?: object) => {
      before = (await this.asOther(call, patch)) ?? before;
      return before;
    };
    return writeWithFaults({
      strikes: (fault) => options.strikes(fault === 'lost-response' ? 'lost-answer' : fault, answered),
      read: readOrPatch,
      patch: readOrPatch,
      send: async () => {
        const answer = await this.own.send(request);
        answered = { ...call, ...outcomeOf(request, before, answer) };
        await this.life.ask(async () => options.answered?.(answered));
        return answer;
      },
      kill: () => this.die(),
      loseResponse: () => Promise.reject(new ApiUnreachableError(request.path, 'unknown')),
    });
  }

  /** Reads the object of a call, or patches it. */
  private async asOther({ objectPath: path }: ApiCall, patch?: object): Promise<ApiObject | undefined> {
    if (path === undefined) return undefined;
    const answer = await this.other.send(
      patch === undefined
        ? { path, method: 'GET', contentType: '', body: new Uint8Array() }
        : {
            path,
            method: 'PATCH',
            contentType: 'application/merge-patch+json',
            body: Buffer.from(JSON.stringify(patch)),
          },
    );
    return answer.status === 200 ? bodyOf(answer) : undefined;
  }

  private die(): Promise<never> {
    this.kill();
    return never();
  }
}

function outcomeOf({ method }: ApiTransportRequest, before: ApiObject | undefined, answer: ApiTransportResponse) {
  if (answer.status >= 300) return { refusal: reasonIn(answer) };
  if (method === 'DELETE') return before?.metadata.deletionTimestamp === undefined ? { change: 'deleted' } : {};
  const after = bodyOf(answer);
  return { change: changeOf(before, after), ...(before === undefined && { createdUid: after.metadata?.uid }) };
}

function reasonIn(answer: ApiTransportResponse): string {
  return failureOf(answer).status.reason ?? `status ${answer.status}`;
}

function bodyOf({ body }: ApiTransportResponse): ApiObject {
  return JSON.parse(Buffer.from(body).toString('utf8')) as ApiObject;
}

async function* inOnePart(body: Uint8Array): AsyncIterable<Uint8Array> {
  yield body;
}
