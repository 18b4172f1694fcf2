import { Module } from '@nestjs/common';
import { ControllerMetrics } from '@orrery/controller';
import {
  CONFIG,
  Durations,
  HOST,
  type Leadership,
  Manager,
  provide,
  provideClass,
  provideManager,
  type Token,
  token,
} from '@orrery/service';
import { type CloudConfig, cloudUser } from './cloud-config.ts';
import { CloudControllers } from './cloud-controllers.ts';
import { cloudDurations } from './measured-cloud.ts';

const CLOUD_CONFIG: Token<CloudConfig> = CONFIG;
/** `undefined` without leader election. */
const LEADERSHIP = token<Leadership | undefined>('LEADERSHIP');
const lease = { namespace: 'kube-system', name: 'orrery-cloud-controller-manager' };

/** The service, node and route controllers, on the configured cloud. They are no providers, since each term of leading has its own. */
@Module({
  providers: [
    provideManager(CLOUD_CONFIG, ({ kubeconfig }) => ({ user: cloudUser, kubeconfig })),
    provide(LEADERSHIP, [CLOUD_CONFIG, Manager], ({ leaderElect }, manager) =>
      leaderElect ? manager.leadership({ lease, leaderElect }) : undefined,
    ),
    provide(ControllerMetrics, [Manager], ({ metrics }) => new ControllerMetrics(metrics)),
    provide(Durations, [Manager, HOST], ({ metrics }, { clock }) => cloudDurations(metrics, clock)),
    provideClass(CloudControllers, [CLOUD_CONFIG, Manager, LEADERSHIP, ControllerMetrics, Durations]),
  ],
})
export class CloudControllerManagerModule {}
