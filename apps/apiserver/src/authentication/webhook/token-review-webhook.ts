import { isRecord } from '@orrery/api';
import { errorMessage, type Host, type Milliseconds } from '@orrery/runtime';
import type { HttpExchange } from '../../remote-servers/http-exchange.ts';
import { answeredStatus, ReviewPost, type ReviewServer } from '../../remote-servers/review-post.ts';
import { commonAudiences } from '../api-audiences.ts';
import { refused, type TokenAuthenticator, type TokenVerdict } from '../token-authenticator.ts';
import type { UserInfo } from '../user-info.ts';

export interface TokenWebhookConfig {
  /** Where `TokenReview`s are posted. */
  readonly access: ReviewServer;
  /** Of `authentication.k8s.io`; upstream's default is `v1beta1`. */
  readonly version: 'v1' | 'v1beta1';
}

const timeoutMs: Milliseconds = 30_000;

/** Lets another service say whose token it is. */
export class TokenReviewWebhook implements TokenAuthenticator {
  private readonly post: ReviewPost;

  constructor(
    private readonly config: TokenWebhookConfig,
    private readonly apiAudiences: readonly string[],
    exchange: HttpExchange,
    private readonly host: Pick<Host, 'clock' | 'timers' | 'random' | 'logger'>,
  ) {
    this.post = new ReviewPost(config.access, { timeout: timeoutMs }, exchange, host);
  }

  async authenticate(token: string, audiences: readonly string[]): Promise<TokenVerdict> {
    try {
      return verdictOf(await this.review(token, audiences), this.apiAudiences, audiences);
    } catch (error) {
      this.host.logger.error('token webhook failed', { error });
      return { ...refused(errorMessage(error)), isTemporary: true };
    }
  }

  /** The `status` of the answer. */
  private async review(token: string, audiences: readonly string[]): Promise<Record<string, unknown>> {
    const apiVersion = `authentication.k8s.io/${this.config.version}`;
    const spec = { token, ...(audiences.length > 0 && { audiences }) };
    const review = { kind: 'TokenReview', apiVersion, metadata: {}, spec, status: { user: {} } };
    return answeredStatus(await this.post.send(review));
  }
}

function verdictOf(
  status: Record<string, unknown>,
  apiAudiences: readonly string[],
  wanted: readonly string[],
): TokenVerdict {
  const named = textsOf(status.audiences);
  const common = wanted.length > 0 ? commonAudiences(named.length > 0 ? named : apiAudiences, wanted) : [];
  if (common === undefined) return undefined;
  if (status.authenticated !== true) {
    return typeof status.error === 'string' && status.error !== ''
      ? { ...refused(status.error), isTemporary: true }
      : undefined;
  }
  return { kind: 'accepted', user: userOf(isRecord(status.user) ? status.user : {}), audiences: common };
}

function userOf({ username, uid, groups, extra }: Record<string, unknown>): UserInfo {
  const extras = Object.entries(isRecord(extra) ? extra : {}).map(([key, values]) => [key, textsOf(values)]);
  return {
    name: typeof username === 'string' ? username : '',
    ...(typeof uid === 'string' && uid !== '' && { uid }),
    groups: textsOf(groups),
    ...(extras.length > 0 && { extra: Object.fromEntries(extras) }),
  };
}

function textsOf(values: unknown): string[] {
  return Array.isArray(values) ? values.filter((value) => typeof value === 'string') : [];
}
