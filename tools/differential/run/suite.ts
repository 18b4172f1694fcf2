import type { TestClusterOptions } from '@orrery/testing';
import type { Flags } from '../../bench/upstream/upstream-control-plane.ts';
import type { RunningServer } from './servers.ts';
import type { Session } from './session.ts';

/** The Kubernetes version of the binaries that the record is made with. */
export const comparedVersion = process.env.ORRERY_COMPARED_VERSION ?? '1.34';

/** Requests in a fixed order. A script runs once on each server, and must not depend on other scripts. */
export interface Script {
  /** Unique in its suite. With the seed, it decides the session's random numbers. */
  readonly name: string;
  run(session: Session, server: RunningServer): Promise<void>;
}

/** Scripts on one subject. Each run of a suite gets new servers. */
export interface Suite {
  /** Also its directory in `suites`. */
  readonly name: string;
  /** `scale` multiplies the number of generated cases. A replay has no `usesGo`. */
  scripts(scale: number, usesGo?: boolean): readonly Script[];
  /** How many scripts run at a time. Default 8. */
  readonly concurrency?: number;
  readonly upstreamFlags?: Flags;
  /** The equivalent of `upstreamFlags`. */
  readonly apiServerSettings?: NonNullable<TestClusterOptions['settings']>['apiserver'];
}
