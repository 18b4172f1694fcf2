import { type Bus, RemoteError, type Subjects } from '@orrery/bus';
import { statusv1 } from '@orrery/proto';
import { Request } from '@orrery/proto/chaos';
import type { Milliseconds } from '@orrery/runtime';
import type { ServicePlan } from '../../cluster-plan/service-plan.ts';
import type { SpawnedService } from '../process-unit.ts';
import type { ProcessHolds } from './process-holds.driver.ts';
import type { Watchdog, WatchedProcess } from './watchdog.ts';

export interface WatchedServiceParts {
  readonly watchdog: Watchdog;
  readonly plan: Pick<ServicePlan, 'service' | 'instance' | 'unit'>;
  readonly holds: ProcessHolds;
  readonly bus: Bus;
  readonly subjects: Subjects;
}

/** The same process, which the watchdog watches from the end of its start until it is signalled or exits. */
export function watchedService(child: SpawnedService, parts: WatchedServiceParts): SpawnedService {
  const watched: WatchedProcess = {
    name: parts.plan.unit,
    processId: child.pid,
    ping: (timeout, isOverdue) => ping(parts, timeout, isOverdue),
    holder: (recently) => parts.holds.holder(child.pid, recently),
    kill: () => child.kill('SIGKILL'),
  };
  let unwatch: (() => void) | undefined;
  let isEnding = false;
  const end = (): void => {
    isEnding = true;
    unwatch?.();
  };
  void child.exited.then(end);
  return {
    ...child,
    async ready(gone) {
      await child.ready(gone);
      if (!isEnding) unwatch = parts.watchdog.watch(watched);
    },
    kill(signal) {
      end();
      return child.kill(signal);
    },
  };
}

/** Faults of the network spare the chaos subject. It is the second choice, because it makes the instance load the code of faults. */
function ping({ bus, subjects, plan }: WatchedServiceParts, timeoutMs: Milliseconds, isOverdue: boolean) {
  const requests = [bus.request(subjects.status(plan.service, plan.instance), statusRequest(), { timeoutMs })];
  if (isOverdue) requests.push(bus.request(subjects.chaos(plan.service, plan.instance), listRequest(), { timeoutMs }));
  const responses = requests.map((one) => one.catch((error) => error instanceof RemoteError || Promise.reject(error)));
  return Promise.any(responses).then(
    () => true,
    () => false,
  );
}

const statusRequest = () => statusv1.StatusRequest.encode({}).finish();
const listRequest = () => Request.encode({ order: { $case: 'list', value: {} }, ownProcess: false }).finish();
