import type { ClusterLauncher } from '@orrery/cluster';
import { hostsSubject } from '@orrery/dashboard';
import { dashboardv1, encodeMessage } from '@orrery/proto';
import { type Milliseconds, sleepOrStop, type Timers } from '@orrery/runtime';
import type { Startup } from '@orrery/service';
import type { ClusterHosts } from '../../channels/hosts/cluster-hosts.driver.ts';
import { surveyHost } from '../../channels/hosts/host-survey.ts';
import type { OtherHost } from '../../channels/hosts/other-host.driver.ts';
import { readRecord } from '../../data-directory/record-file.driver.ts';

/** A host that takes longer is listed as it last was. */
const surveyWait: Milliseconds = 1_000;
const logLinesMax = 200;

const chaos = () => import('../../channels/hosts/chaos-across-hosts.ts');

/** Passes the requests of this server's dashboard, which has no credentials of its own, on to the other hosts. */
export class DashboardRelay {
  private readonly known = new WeakMap<OtherHost, dashboardv1.HostedUnit[]>();

  constructor(
    private readonly launcher: ClusterLauncher,
    private readonly root: string,
    private readonly hosts: ClusterHosts,
    private readonly timers: Timers,
  ) {}

  async serve(startup: Startup): Promise<void> {
    const { bus, subjects, allPlans } = this.launcher;
    for (const { instance } of allPlans.filter(({ service }) => service === 'dashboard'))
      await startup.open(
        () =>
          bus.serveMany(hostsSubject(subjects, instance), ({ data }, signal) =>
            this.respond(dashboardv1.HostsRequest.decode(data), signal),
          ),
        (subscription) => subscription.stop(),
      );
  }

  private async *respond({ to, request }: dashboardv1.HostsRequest, signal: AbortSignal): AsyncGenerator<Uint8Array> {
    if (!to || !request) {
      const units = await Promise.all(this.hosts.others().map((host) => this.unitsOf(host, signal)));
      return yield encodeMessage(dashboardv1.HostedUnits, { units: units.flat() });
    }
    const host = this.hosts.other(to.node);
    if (!host) throw new Error(`there is no host ${to.node}`);
    if (request.$case === 'search')
      return yield* (await import('../verbs/relay-search.ts')).batchesOf(host, request.value, signal);
    if (request.$case === 'log') return yield* this.logOf(host, to.unit, signal);
    const { askOnHost, relayRequest } = await chaos();
    const { data, refusal } = await askOnHost(
      host,
      relayRequest(request.$case, { ...to, service: { name: to.service } }, request.value),
    );
    if (refusal !== undefined) throw new Error(refusal);
    yield encodeMessage(dashboardv1.RelayedResponse, { data });
  }

  private async *logOf(host: OtherHost, service: string, signal: AbortSignal): AsyncGenerator<Uint8Array> {
    const { HostLog } = await import('../logs/host-log.ts');
    const warnings: object[] = [];
    const log = new HostLog(host, { service, follow: false, tail: logLinesMax }, signal, (message) =>
      warnings.push({ level: 'warn', message }),
    );
    for (const line of [...(await log.last()), ...warnings]) yield Buffer.from(JSON.stringify(line));
  }

  private async unitsOf(host: OtherHost, signal: AbortSignal): Promise<dashboardv1.HostedUnit[]> {
    const { instancesOfHost } = await chaos();
    const surveying = surveyHost(host).then((surveyed) => {
      if (!surveyed.report?.isStarted) return;
      const instances = instancesOfHost(surveyed, true).filter(({ service }) => service.name !== 'nats');
      this.known.set(
        host,
        instances.map(({ unit, service, instance }) => ({ unit, service: service.name, instance, node: host.node })),
      );
    });
    await Promise.race([surveying, sleepOrStop(this.timers, surveyWait, signal)]);
    return this.known.get(host) ?? this.presumedOf(host);
  }

  /** Every server runs the same services, so those of one that is down can be shown as silent. */
  private presumedOf({ node }: OtherHost): dashboardv1.HostedUnit[] {
    const server = readRecord(this.root).server?.list.servers.find((one) => one.node === node);
    if (!server) return [];
    return this.launcher.allPlans.map(({ service, unit, instance }) =>
      unit === instance
        ? { service, node, unit: `${service}-${server.number}`, instance: `${service}-${server.number}` }
        : { service, node, unit: `${service}-${node}`, instance: node },
    );
  }
}
