import type { controlv1 } from '@orrery/proto';
import { isLogLevel, type Logger } from '@orrery/runtime';
import { OrderRefusedError } from '../order-refused-error.ts';
import type { RestoreFollower } from '../restore-mark.ts';
import type { SaveFollower } from '../save-pause.ts';
import type { CertificateHolder } from '../service.ts';
import type { TrafficCarrier } from '../traffic-carrier.ts';
import { hasMember, isLeader } from './providers-of.ts';

/** Carries out what an operator tells an instance to do. */
export class InstanceOrders {
  constructor(
    private readonly logger: Logger,
    private readonly providers: () => readonly object[],
  ) {}

  /** Resolves when it is done. Throws `OrderRefusedError`. */
  async carryOut({ order }: controlv1.Request): Promise<void> {
    switch (order?.$case) {
      case 'setLogLevel':
        this.setLogLevel(order.value.level);
        return;
      case 'leaveLeadership':
        await this.stepDown();
        return;
      case 'renewCertificates':
        this.passOnCertificates(JSON.parse(order.value.settings));
        return;
      case 'beginRestore':
        await this.restoreFollower().beginRestore(order.value);
        return;
      case 'endRestore':
        await this.restoreFollower().endRestore(order.value);
        return;
      case 'pauseForSave':
        await this.saveFollower().pauseForSave(order.value);
        return;
      case 'catchUp':
        for (const carrier of this.providers().filter(hasMember<TrafficCarrier>('catchUpWith')))
          await carrier.catchUpWith(order.value);
        return;
      default:
        throw new OrderRefusedError('this release does not know the order');
    }
  }

  private setLogLevel(level: string): void {
    if (!isLogLevel(level)) throw new OrderRefusedError(`"${level}" is no log level: debug, info, warn, error, silent`);
    if (!this.logger.setLevel) throw new OrderRefusedError('the log level of this instance cannot be changed');
    this.logger.setLevel(level);
  }

  /** A service without certificates has nothing to do. */
  passOnCertificates(settings: unknown): void {
    for (const holder of this.providers().filter(isCertificateHolder)) holder.renewCertificates(settings);
  }

  private restoreFollower(): RestoreFollower {
    const follower = this.providers().find(hasMember<RestoreFollower>('beginRestore'));
    if (follower === undefined) throw new OrderRefusedError('the service has to restart for a restore');
    return follower;
  }

  private saveFollower(): SaveFollower {
    const follower = this.providers().find(hasMember<SaveFollower>('pauseForSave'));
    if (follower === undefined) throw new OrderRefusedError('the service has to restart for a save');
    return follower;
  }

  private async stepDown(): Promise<void> {
    const leaders = this.providers().filter(isLeader);
    if (leaders.length === 0) throw new OrderRefusedError('the service has no leader');
    for (const leader of leaders) await leader.leaveLeadership();
  }
}

function isCertificateHolder(candidate: object): candidate is CertificateHolder<unknown> {
  return 'renewCertificates' in candidate && typeof candidate.renewCertificates === 'function';
}
