import { admissionEnvironment } from '@orrery/cel';
import { MatchConditions, MatchConditionsError } from '../../expressions/match-conditions.ts';
import { admissionForbidden } from '../admission-forbidden.ts';
import { type ExpressionContext, evaluateFor } from '../policy/expression-activation.ts';
import type { AnyWebhook, Invocation } from './webhook.ts';

/** The match conditions of webhooks, which are compiled once for as long as their configuration does not change. */
export class WebhookConditions {
  private readonly compiled = new WeakMap<object, MatchConditions>();
  private readonly environment = admissionEnvironment({ hasParams: false, hasAuthorizer: true });

  constructor(private readonly context: ExpressionContext) {}

  /** Throws `Forbidden` where it cannot be told and the webhook's policy is to fail then. */
  async hold(invocation: Invocation, { webhook }: AnyWebhook): Promise<boolean> {
    const { matchConditions = [], failurePolicy } = webhook;
    if (matchConditions.length === 0) return true;
    const conditions = this.compiled.getOrInsertComputed(
      webhook,
      () => new MatchConditions(matchConditions, this.environment),
    );
    try {
      return await evaluateFor(invocation, undefined, this.context, undefined, (_, forConditions) =>
        conditions.match(forConditions),
      );
    } catch (error) {
      if (!(error instanceof MatchConditionsError)) throw error;
      if (failurePolicy === 'Ignore') return false;
      throw admissionForbidden(invocation.attributes, error.message);
    }
  }
}
