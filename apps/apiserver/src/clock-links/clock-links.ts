import { badRequest, serviceUnavailable } from '@orrery/api';
import { awaited, type ClockFollowers, holdTime, type Task, type Timers } from '@orrery/runtime';
import type { UserInfo } from '../authentication/user-info.ts';
import type { ObjectCache } from '../cache/object-cache.ts';
import type { ApiRequest } from '../http/api-request.ts';
import { type ApiResponse, textResponse } from '../http/api-response.ts';
import { isLongRunning } from '../request-info/long-running.ts';
import type { UserRequest } from '../request-info/user-request.ts';
import { ClockLink } from './clock-link.driver.ts';

/** In a request, `v1 PROCESS NUMBER NAME`. In its response, `whole`, `stream` or `unavailable`. */
const header = 'orrery-clock';
const linkPath = '/orrery/clock';
const linksMax = 256;

/** A request of a process that was built with `orrery go-clock`. */
interface FollowerRequest {
  /** Identifies the process, whichever credentials it uses. It is random, and shown to nobody. */
  readonly process: string;
  readonly number: string;
  readonly name: string;
  readonly user: string;
  readonly opensLink: boolean;
}

/** Links such processes to the cluster's clock, and keeps an advance from running ahead of what they are sent (docs/adr/0081). */
export class ClockLinks {
  private readonly links = new Map<string, ClockLink>();

  constructor(
    /** `undefined` where the clock cannot be followed. */
    private readonly followers: ClockFollowers | undefined,
    private readonly cache: Pick<ObjectCache, 'waitForWrites'>,
    private readonly timers: Timers,
  ) {}

  /** Wraps all steps after authentication. `failed` makes the response for an error, because a follower must be able to count that too. */
  *wrap(
    { request, target, user }: UserRequest,
    serve: () => Task<ApiResponse>,
    failed: (error: unknown) => ApiResponse,
  ): Task<ApiResponse> {
    const follower = this.recognize(request, user);
    if (!follower) return yield* serve();
    let response: ApiResponse;
    try {
      response = follower.opensLink ? this.open(request, follower) : yield* serve();
    } catch (error) {
      response = failed(error);
    }
    return yield* awaited(this.deliver(response, follower, isLongRunning(target)));
  }

  private recognize(request: ApiRequest, user: UserInfo): FollowerRequest | undefined {
    const match = request.header(header)?.match(/^v1 (\w{1,64}) (\d{1,20}) ([!-~]{1,255})$/);
    if (!match || user.groups.includes('system:unauthenticated')) return undefined;
    const [, process = '', number = '', name = ''] = match;
    return { process, number, name, user: user.name, opensLink: request.path === linkPath };
  }

  /** Takes over the connection. Throws `ApiError`. */
  private open({ upgrade }: ApiRequest, { process, name, user }: FollowerRequest): ApiResponse {
    const { followers, links } = this;
    if (!followers || !upgrade || upgrade.socket.destroyed) throw badRequest('cannot link to the clock');
    if (links.size >= linksMax || links.has(process)) throw serviceUnavailable('too many links to the clock');
    const link = new ClockLink(name, user, upgrade.socket, followers.setting, this.timers);
    links.set(process, link);
    followers.add(link);
    upgrade.socket.once('close', () => {
      links.delete(process);
      followers.remove(link);
    });
    link.start();
    return { ...textResponse('', 101), hijacked: true };
  }

  private async deliver(response: ApiResponse, request: FollowerRequest, mayStream: boolean): Promise<ApiResponse> {
    const marked = (value: string) => ({ ...response, headers: { ...response.headers, [header]: value } });
    if (response.hijacked) return response;
    if (!this.followers) return marked('unavailable');
    if (!this.links.has(request.process)) this.followers.noteUnlinked(request);
    // The watch events of a write may be a step behind its response.
    const written = this.cache.waitForWrites();
    if (written) this.timers.hold?.(written);
    await this.announce(request);
    const { body } = response;
    if (!mayStream || !(Symbol.asyncIterator in body)) return marked('whole');
    return { ...marked('stream'), body: this.counted(body, request) };
  }

  private async *counted(body: AsyncIterable<Uint8Array>, request: FollowerRequest): AsyncIterable<Uint8Array> {
    let bytes = 0;
    try {
      for await (const chunk of body) {
        bytes += chunk.length;
        this.links.get(request.process)?.sentBytes.set(request.number, bytes);
        await this.announce(request);
        yield chunk;
      }
    } finally {
      this.links.get(request.process)?.sentBytes.delete(request.number);
    }
  }

  /** A process must not see an object from its own future. */
  private async announce({ process }: FollowerRequest): Promise<void> {
    const link = this.links.get(process);
    if (!link) return;
    link.mayHaveWork = true;
    await holdTime(this.timers, link.confirmed());
  }
}
