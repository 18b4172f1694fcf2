import { join } from 'node:path';
import { surveyEvents } from '@orrery/bus';
import { BusTap, busObserver } from '@orrery/cluster';
import type { ResponseTo, VerbRequest } from '../../channels/admin/verb-requests.ts';
import { ClusterHosts } from '../../channels/hosts/cluster-hosts.driver.ts';
import { ownBuild } from '../../host/own-build.ts';
import { importUserServices } from '../../launcher/user-services/import-user-services.driver.ts';
import { type EventQuery, eventFeed } from '../../launcher/verbs/event-feed.ts';
import { relayQuery } from '../../launcher/verbs/relay-query.ts';
import { type RelayedSearch, relaySearch } from '../../launcher/verbs/relay-search.ts';
import { relaySignIn } from '../../launcher/verbs/relay-sign-in.driver.ts';
import { streamFeed } from '../../launcher/verbs/stream-feed.ts';
import { deployedUnits, examinedUnits, servicesOf } from './deployed-units.ts';
import type { DeploymentLink } from './deployment-link.driver.ts';

type Verb = VerbRequest[0];
type Response<Name extends Verb> = ResponseTo<Extract<VerbRequest, readonly [Name, ...unknown[]]>>;
type Verbs = { readonly [Name in Verb]?: (argument: string) => Response<Name> | Promise<Response<Name>> };

/** What the commands of `--deployment` would otherwise ask of a launcher. `root` stands in for the data directory. */
export function deploymentVerbs(link: DeploymentLink, root: string): Verbs {
  const { host, subjects, state, directory, flag } = link;
  const connected = async () => ({ bus: await link.bus(), subjects });
  return {
    status: () => deployedUnits(link),
    now: () => host.clock.now(),
    paused: () => false,
    mappings: () => ({ mappings: [] }),
    host: async () => {
      const units = await examinedUnits(link);
      return { units, isStarted: true, nowMs: host.clock.now(), build: ownBuild, processes: true };
    },
    'event-survey': async () =>
      state.services?.length
        ? surveyEvents({ ...(await connected()), instances: servicesOf(link), timers: host.timers })
        : { streams: [], consumers: [], unreadable: [] },
    history: async (base64) => {
      const response = await relayQuery(await connected(), base64);
      if ('problem' in response) throw new Error(`the recorder ${response.problem}; see orrery status ${flag}`);
      return response;
    },
    events: async (json) => {
      const tap = new BusTap(subjects, () => link.bus(busObserver.name));
      return eventFeed({ ...(await connected()), tap }, host.clock, JSON.parse(json) as EventQuery);
    },
    streams: async (json) => {
      const services = await importUserServices(state.services?.map(({ file }) => file));
      const streams = new Map(services.flatMap(({ streams = [] }) => streams).map((one) => [one.name, one]));
      return streamFeed(
        { ...(await connected()), streams: [...streams.values()] },
        host,
        JSON.parse(json) as EventQuery,
      );
    },
    logs: async (json) => {
      const searched = { ...(await connected()), allUnits: link.instances.map(({ unit }) => ({ instance: unit })) };
      return relaySearch(searched, host, new ClusterHosts(root), JSON.parse(json) as RelayedSearch);
    },
    dashboard: async (json) => {
      const [dashboard] = link.running('dashboard');
      if (dashboard === undefined) throw new Error(`the dashboard is not running; see orrery status ${flag}`);
      const signIn = { ...(await connected()), allPlans: [] };
      const url = new URL(
        (await relaySignIn(signIn, join(directory, 'kubeconfig'), json ? JSON.parse(json) : undefined)).url,
      );
      url.host = await link.platform.reach(dashboard, Number(url.port));
      return { url: url.href };
    },
  };
}
