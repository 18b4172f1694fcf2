import { randomBytes } from 'node:crypto';
import { type Milliseconds, parseTime } from '@orrery/runtime';
import { withDurationTexts } from '../duration-texts.ts';
import { faultDurationFields, type TestFault } from '../test-fault.ts';
import type { ControlRequest } from './control-request.driver.ts';

/** Not `ControlResource`, which would bring the whole table of kinds into the package's public types. */
type Resource =
  'advances' | 'clocks' | 'diagnoses' | 'faults' | 'restores' | 'serviceaddresses' | 'settles' | 'snapshots';

/** Sends a request to one cluster's control API, and resolves with the object's status. */
export type SendControl = <Status>(resource: Resource, request: ControlRequest) => Promise<Status>;

const clockName = 'cluster';

/** The clock of a cluster in another process, with the operations of `orrery time`. */
export class RemoteClock {
  constructor(private readonly send: SendControl) {}

  /** Milliseconds since the Unix epoch, in whole seconds. */
  async now(): Promise<Milliseconds> {
    const { now } = await this.send<{ now: string }>('clocks', { method: 'GET', name: clockName });
    return parseTime(now) ?? Number.NaN;
  }

  /** Lets a duration such as `6h`, or milliseconds, pass, with timers firing in order. `waitForJobs` skips no time while a Job runs. */
  async advance(duration: string | Milliseconds, options: { readonly waitForJobs?: boolean } = {}): Promise<void> {
    await this.send('advances', { spec: withDurationTexts({ ...options, duration }, ['duration']) });
  }

  /** Stops the clock. An advance still moves it. */
  async pause(): Promise<void> {
    await this.send('clocks', { method: 'PUT', name: clockName, spec: { paused: true } });
  }

  /** Lets the clock run again. */
  async resume(): Promise<void> {
    await this.send('clocks', { method: 'PUT', name: clockName, spec: { paused: false } });
  }
}

/** A Fault object of the control API. */
export interface RemoteFault {
  /** For `kubectl get fault NAME`. */
  readonly name: string;
  /** Of its first round; none where it has `after`. */
  readonly targets: readonly string[];
  /** Ends it now, and resolves with how often it has struck. A `reset()` also ends it, and this then rejects. */
  end(): Promise<{ readonly strikes: number }>;
}

/** Faults in a cluster in another process, described as for `orrery chaos`. */
export class RemoteChaos {
  constructor(private readonly send: SendControl) {}

  /** Resolves when the fault has begun; at once where it has `after`. Its durations are in real time. */
  async inject(fault: TestFault): Promise<RemoteFault> {
    const name = `test-${randomBytes(4).toString('hex')}`;
    const spec = withDurationTexts(fault, faultDurationFields);
    const { targets } = await this.send<{ targets: string[] }>('faults', { name, spec });
    const end = async () => {
      const { strikes } = await this.send<{ strikes: number }>('faults', { method: 'DELETE', name });
      return { strikes };
    };
    return { name, targets, end };
  }
}

/** Saves the objects and the files in volumes, replacing any snapshot of that name. */
export async function saveWithVolumes(send: SendControl, name: string): Promise<void> {
  await send('snapshots', { name, spec: { volumes: true, replace: true } });
}

/** Rejects if the snapshot's pods do not become Ready again. */
export async function restoreUntilReady(send: SendControl, snapshot: string): Promise<void> {
  await send('restores', { spec: { snapshot, requireReady: true } });
}
