import { isUnanswered, RemoteError } from '@orrery/bus';
import { dashboardv1, encodeMessage } from '@orrery/proto';
import { DeadlineExceededError, type Milliseconds, withDeadline } from '@orrery/runtime';
import type { ServiceContext } from '@orrery/service';
import { healthSubject } from './hosts-subject.ts';

/** The launcher waits eight seconds for a silent host, and then tries to connect to it. */
const timeoutMs: Milliseconds = 12_000;

/** Requests what only this host's launcher knows. Each method resolves with `undefined` if it does not respond. */
export class LauncherHealth {
  constructor(private readonly context: ServiceContext) {}

  async problems(): Promise<dashboardv1.ServiceProblem[] | undefined> {
    return (await this.request(dashboardv1.HealthRequest_Topic.TOPIC_PROBLEMS))?.problems;
  }

  async hosts(): Promise<dashboardv1.HostStatus[] | undefined> {
    return (await this.request(dashboardv1.HealthRequest_Topic.TOPIC_HOSTS))?.hosts;
  }

  private async request(topic: dashboardv1.HealthRequest_Topic): Promise<dashboardv1.HealthResponse | undefined> {
    const { bus, subjects, instance, host } = this.context;
    const request = encodeMessage(dashboardv1.HealthRequest, { topic });
    try {
      const response = await withDeadline(host.timers, timeoutMs, (signal) =>
        bus.request(healthSubject(subjects, instance), request, { timeoutMs, signal }),
      );
      return dashboardv1.HealthResponse.decode(response);
    } catch (error) {
      if (error instanceof RemoteError) host.logger.warn('the launcher has not checked the services', { error });
      else if (!isUnanswered(error) && !(error instanceof DeadlineExceededError)) throw error;
      return undefined;
    }
  }
}
