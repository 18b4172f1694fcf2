import type { AskAuthorizer } from '@orrery/cel';
import type { UserInfo } from '../../authentication/user-info.ts';
import type { Decision } from '../../authorization/authorization-mode.ts';
import type { Authorizer } from '../../authorization/authorizer.ts';
import { resourceAttributes } from '../../request-info/resource-attributes.ts';

const unanswered: Decision = { verdict: 'noOpinion', reason: '' };

/**
 * Answers to what expressions ask the authorizer. Expressions are evaluated at once, the authorizer may have to ask somebody else: then the first evaluation
 * only finds out what is asked, and another one uses the answers.
 */
export class AuthorizerAnswers {
  private readonly known = new Map<string, Decision>();
  private waiting: Promise<void>[] = [];

  constructor(
    private readonly user: UserInfo,
    private readonly authorizer: Authorizer,
  ) {}

  readonly ask: AskAuthorizer = (question, serviceAccount) => {
    const key = JSON.stringify([question, serviceAccount]);
    const { verdict, reason, error = '' } = this.known.get(key) ?? this.decide(key, question, serviceAccount);
    return { allowed: verdict === 'allow', reason, error };
  };

  /** True where answers have come in since the last evaluation, which did not have them. */
  async settle(): Promise<boolean> {
    const { waiting } = this;
    this.waiting = [];
    await Promise.all(waiting);
    return waiting.length > 0;
  }

  private decide(key: string, question: Parameters<AskAuthorizer>[0], account: Parameters<AskAuthorizer>[1]): Decision {
    const subject = account === undefined ? this.user : serviceAccountUser(account);
    const request =
      question.kind === 'path'
        ? ({ kind: 'path', path: question.path, verb: question.verb } as const)
        : resourceAttributes({ ...question, version: '*' });
    const decision = this.authorizer.decide(subject, request);
    if (!(decision instanceof Promise)) return decision;
    this.waiting.push(decision.then((answer) => void this.known.set(key, answer)));
    return unanswered;
  }
}

function serviceAccountUser({ namespace, name }: { readonly namespace: string; readonly name: string }): UserInfo {
  return {
    name: `system:serviceaccount:${namespace}:${name}`,
    groups: ['system:serviceaccounts', `system:serviceaccounts:${namespace}`],
  };
}
