import { Pod } from '@orrery/api/objects';
import { type Host, SystemClock } from '@orrery/runtime';
import type { HealthCheck, Manager } from '@orrery/service';
import type { Destination } from './destinations/destination.ts';
import { diskLogFiles } from './files/disk-log-files.ts';
import { HostLogFiles } from './files/host-log-files.driver.ts';
import type { LogCollectorConfig } from './log-collector-config.ts';
import { Pipeline } from './pipeline.ts';
import { RecordTimes } from './records/record-times.ts';
import { hasRunningContainer, KnownPods, mayLoseLogs } from './tailing/known-pods.ts';

/** Runs the pipeline on the node's files, and feeds it the node's pods. */
export class LogCollector implements HealthCheck {
  readonly checkName = 'log collector';
  private pipeline: Pipeline | undefined;

  constructor(
    private readonly config: LogCollectorConfig,
    private readonly manager: Manager,
    private readonly destinations: Destination[],
    private readonly host: Host,
  ) {}

  async onApplicationBootstrap(): Promise<void> {
    const { config, destinations, host } = this;
    const { nodeName, podLogs, podLogsFolder, serviceLogsFolder } = config;
    const { informers, startup, metrics } = this.manager;
    const informer = informers.for(Pod, { fieldSelector: `spec.nodeName=${nodeName}`, route: nodeName });
    const pods = new KnownPods();
    const files = {
      pods: podLogs ? diskLogFiles(podLogs) : new HostLogFiles(podLogsFolder),
      services: serviceLogsFolder === undefined ? undefined : new HostLogFiles(serviceLogsFolder),
    };
    const times = new RecordTimes(host.clock, new SystemClock());
    // A line must not wait for a paused clock.
    const { clock } = host.real ?? host;
    const pipeline = new Pipeline({ ...config, files, pods, destinations, times, host: { ...host, clock }, metrics });
    this.pipeline = pipeline;
    for (const destination of destinations) await startup.run(destination);
    // Before the informer: the logs of services matter most while the API server is down.
    await startup.run(pipeline);
    await startup.run(
      informer.onChange(({ previous, current }) => {
        pods.observe(previous, current);
        // The others are found within a second. With many simulated nodes, a scan for each change of a pod costs more than the logs.
        if (mayLoseLogs(current) || (!podLogs && hasRunningContainer(current))) pipeline.discover();
      }),
    );
    await startup.run(informers);
    pods.hasSynced = true;
  }

  /** An outside destination that is down does not make the collector unhealthy: a restart would not help. */
  health(): string | undefined {
    return this.pipeline?.problem ?? this.manager.informers.problem;
  }
}
