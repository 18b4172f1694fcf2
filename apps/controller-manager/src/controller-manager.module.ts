import { Module } from '@nestjs/common';
import { ControllerMetrics, LeaderTerms } from '@orrery/controller';
import { CONFIG, HOST, Leadership, Manager, provide, provideClass, provideManager, type Token } from '@orrery/service';
import type { ControllerManagerConfig } from './config/controller-manager-config.ts';
import { managerUser } from './leading/controller-accounts.ts';
import { ControllerManager, managerLease } from './leading/controller-manager.ts';
import { queueNames } from './leading/queue-names.ts';
import { SigningAuthority } from './leading/signing-authority.ts';

const MANAGER_CONFIG: Token<ControllerManagerConfig> = CONFIG;

/** The controllers are no providers: each term as leader has those of `leading/controllers.ts` anew, with caches of its own. */
@Module({
  providers: [
    provideManager(MANAGER_CONFIG, ({ kubeconfig, monitoring }) => ({
      user: managerUser,
      fieldManager: 'kube-controller-manager',
      kubeconfig,
      monitoring,
    })),
    provide(Leadership, [MANAGER_CONFIG, Manager], ({ leaderElect }, manager) =>
      manager.leadership({ lease: managerLease, leaderElect }),
    ),
    provideClass(LeaderTerms, []),
    provide(ControllerMetrics, [Manager], ({ metrics }) => new ControllerMetrics(metrics, queueNames)),
    provideClass(SigningAuthority, [MANAGER_CONFIG, HOST]),
    provideClass(ControllerManager, [
      MANAGER_CONFIG,
      Manager,
      Leadership,
      LeaderTerms,
      ControllerMetrics,
      SigningAuthority,
    ]),
  ],
})
export class ControllerManagerModule {}
