import { type BusRole, busUserName, type NatsAccount } from '@orrery/bus';
import type { ServiceFile, Unit, UnitStatus } from '@orrery/service';
import { UsageError } from '../cluster-plan/usage-error.ts';
import type { NatsAccess } from '../external-nats/nats-url.ts';

/** The NATS of `--nats-url`. It is reported, but never started, stopped or repaired. */
export class ExternalBroker implements Unit {
  /** Not `nats`, which is a target of faults and scrapes. */
  readonly service = 'external-nats';
  readonly instance = 'nats';

  constructor(
    private readonly access: NatsAccess,
    private readonly account: NatsAccount,
  ) {}

  /** All services authenticate as one user; the role names the connection and its inbox. */
  credentials(role: BusRole): NonNullable<ServiceFile<unknown>['bus']> {
    return { ...this.access, user: busUserName(role) };
  }

  readonly start = refuse;
  readonly stop = refuse;
  readonly kill = refuse;

  async status(): Promise<UnitStatus> {
    const { service, instance, account } = this;
    const message = (await account.problem()) ?? '';
    return { service, instance, state: 'running', processId: 0, healthy: !message, message, version: account.version };
  }

  close(): Promise<void> {
    return this.account.close();
  }
}

async function refuse(): Promise<void> {
  throw new UsageError('this cluster uses your own NATS (--nats-url), which Orrery does not start, stop or kill');
}
