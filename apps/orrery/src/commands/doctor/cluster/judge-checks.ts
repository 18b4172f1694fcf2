import { type Cause, type CheckResult, failed, passed, untested } from './check-result.ts';
import type { Check } from './plan-checks.ts';
import type { Observation } from './pod-scripts.ts';

/** A check with what its client has reported, if anything. */
export interface Observed extends Check {
  readonly observation: Observation | undefined;
}

type Unanswered = Extract<Observation, { detail: string }>;

/** Gives each failure its likely cause, by comparing it with the other checks. With `spansHosts`, each node is a host of its own. */
export function judgeChecks(all: readonly Observed[], spansHosts: boolean): CheckResult[] {
  const comparison = new Comparison(all, spansHosts);
  return all.map((check) => comparison.judge(check));
}

const hasFailed = ({ observation }: Observed) => observation && !['passed', 'connected'].includes(observation.kind);

class Comparison {
  private readonly failures: readonly Observed[];

  constructor(
    private readonly all: readonly Observed[],
    private readonly spansHosts: boolean,
  ) {
    this.failures = all.filter(hasFailed);
  }

  judge(check: Observed): CheckResult {
    const { subject, observation } = check;
    if (!observation) return failed(subject, 'pod-not-running', 'the test pod has reported no result');
    const { step, from, to } = subject;
    if (hasFailed(check) && (step === 'packets' || step === 'services') && this.failure('pods', from, to))
      return untested(subject, 'the pods do not reach each other');
    switch (observation.kind) {
      case 'passed':
        return passed(subject);
      case 'connected':
        return untested(subject, 'it accepts connections, but a request needs curl, which the host lacks');
      case 'too-large': {
        const { mtu, passingBytes } = observation;
        const passing = passingBytes > 0 ? `those of ${passingBytes} arrive` : 'only very small ones arrive';
        return failed(
          subject,
          'mtu',
          `responses in packets of ${mtu} bytes are lost, and ${passing}`,
          passingBytes || undefined,
        );
      }
      default:
        return failed(subject, this.causeOf(check, observation), observation.detail);
    }
  }

  private causeOf(check: Observed, observation: Unanswered): Cause {
    const { step, from, to } = check.subject;
    if (step === 'pods') return this.causeBetweenPods(from, to, observation);
    if (step === 'services') return 'service-rules';
    if (check.isEndpoint) return this.causeAtEndpoint(check, observation);
    const atEndpoint = this.failures.find(
      (one) => one.isEndpoint && one.subject.step === step && one.subject.from === from,
    );
    return (atEndpoint && this.causeOfFailure(atEndpoint)) ?? 'service-rules';
  }

  private causeBetweenPods(from: string, to: string | undefined, { detail }: Unanswered): Cause {
    if (!this.spansHosts || this.failure('pods', from, from) || this.failure('pods', to, to)) return 'node-forwarding';
    // Only a firewall responds to a packet that it discards.
    return /refused|no route|unreachable|denied/i.test(detail) ? 'forwarding-rejected' : 'pod-traffic-dropped';
  }

  private causeAtEndpoint({ subject: { step, from, to, address } }: Observed, { kind }: Unanswered): Cause {
    if (kind === 'bad-response') {
      // The Ingress's backend is on the client's node, and a TLS handshake fills packets.
      const onPath =
        step === 'ingress'
          ? (this.failure('pods', to, from) ?? this.failure('pods', from, to))
          : this.failure('packets', from, to);
      const cause = onPath && this.causeOfFailure(onPath);
      if (cause) return cause;
    }
    const servesOthers = this.all.some((one) => one.subject.address === address && one.observation && !hasFailed(one));
    if (!servesOthers) return 'instance-unresponsive';
    return this.spansHosts ? 'input-blocked' : 'node-forwarding';
  }

  private causeOfFailure(check: Observed): Cause | undefined {
    const result = this.judge(check);
    return result.state === 'failed' ? result.cause : undefined;
  }

  private failure(step: 'pods' | 'packets', from: string | undefined, to: string | undefined): Observed | undefined {
    return this.failures.find(({ subject }) => subject.step === step && subject.from === from && subject.to === to);
  }
}
