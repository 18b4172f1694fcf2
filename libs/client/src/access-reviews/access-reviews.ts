import { SubjectAccessReview, TokenReview } from '@orrery/api/objects';
import { BoundedMap, type Clock, type Milliseconds } from '@orrery/runtime';
import type { ApiClient } from '../api/api-client.ts';

/** How long an answer of the API server holds, and how many are kept. */
const answerLifetime: Milliseconds = 30_000;
const answersMax = 1_000;

/** The user whom a certificate or a token names. */
export interface ClientUser {
  readonly username?: string;
  readonly groups?: string[];
  readonly uid?: string;
  readonly extra?: Record<string, string[]>;
}

/** What a client shows of itself. */
export interface ClientCredentials {
  /** Of a certificate that holds; it counts before a token. */
  readonly certificateUser: ClientUser | undefined;
  /** The `Authorization` header. */
  readonly authorization: string | undefined;
}

/** What somebody wants to do: one of the two. */
export type WantedAccess = Pick<SubjectAccessReview['spec'], 'resourceAttributes' | 'nonResourceAttributes'>;

interface Answer<T> {
  readonly value: T;
  readonly until: Milliseconds;
}

/** For servers beside the API server: has it say who their clients are and what they may do. */
export class AccessReviews {
  private readonly users: Answers<ClientUser | undefined>;
  private readonly permissions: Answers<boolean>;

  constructor(
    private readonly api: Pick<ApiClient, 'create'>,
    clock: Clock,
  ) {
    this.users = new Answers(clock);
    this.permissions = new Answers(clock);
  }

  /** `undefined` for a client that shows nothing, or a token that does not hold. Throws where the API server does not tell. */
  async userOf({ certificateUser, authorization }: ClientCredentials): Promise<ClientUser | undefined> {
    const token = /^Bearer (.+)$/i.exec(authorization ?? '')?.[1];
    if (certificateUser !== undefined || token === undefined) return certificateUser;
    return this.users.get(token, async () => {
      const { status } = await this.api.create(TokenReview, { metadata: { name: '' }, spec: { token } });
      return status?.authenticated ? (status.user ?? {}) : undefined;
    });
  }

  /** Administrators may do everything, also while the API server is away. Throws where it does not tell. */
  async isAllowed({ username, groups, uid, extra }: ClientUser, wanted: WantedAccess): Promise<boolean> {
    if (groups?.includes('system:masters')) return true;
    const spec = {
      ...wanted,
      ...(username && { user: username }),
      ...(groups && { groups }),
      ...(uid && { uid }),
      ...(extra && { extra }),
    };
    return this.permissions.get(JSON.stringify(spec), async () => {
      const { status } = await this.api.create(SubjectAccessReview, { metadata: { name: '' }, spec });
      return status?.allowed === true;
    });
  }
}

/** Answers of the API server for half a minute each; the oldest goes where there are too many. Failures are not kept. */
class Answers<T> {
  private readonly known = new BoundedMap<string, Answer<T>>(answersMax);

  constructor(private readonly clock: Clock) {}

  async get(question: string, ask: () => Promise<T>): Promise<T> {
    const known = this.known.get(question);
    if (known !== undefined && this.clock.now() < known.until) return known.value;
    const value = await ask();
    this.known.set(question, { value, until: this.clock.now() + answerLifetime });
    return value;
  }
}
