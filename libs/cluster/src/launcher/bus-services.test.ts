import { describe, expect, it } from '@jest/globals';
import { type BusUser, serviceUsers } from '@orrery/bus';
import { busServices } from './bus-services.ts';

const byName = (users: readonly BusUser[]) =>
  Object.fromEntries(
    users.map(({ name, publish, subscribe }) => [
      name,
      { publish: [...publish].sort(), subscribe: [...subscribe].sort() },
    ]),
  );

describe('the users of the bus', () => {
  const options = { cluster: 'c', nodes: ['node-1'], password: () => '' };

  it('have the rights that release 0.1 gave them, by what the services say of themselves', () => {
    const described = byName(serviceUsers({ ...options, services: busServices([]) }));
    const released = byName(serviceUsers(options));
    // It had the rights of its node, and has a name of its own now.
    const ownName = (subject: string): string => subject.replace('.api.system:node:node-1', '.api.system:pod-network');
    for (const [name, { publish, subscribe }] of Object.entries(released)) {
      const published = name === 'pod-network-node-1' ? publish.map(ownName) : publish;
      // For the recorder's first checkpoint, the control API, and the dashboard's forks.
      const added =
        { apiserver: ['c.member.*.api.*', 'c.snapshot', 'c.state.*'], orrery: ['c.control-api', 'c.fork'] }[name] ?? [];
      const subscribed = [...subscribe, ...added].sort();
      expect([name, described[name]?.subscribe]).toEqual([name, subscribed]);
      expect([name, described[name]?.publish]).toEqual([name, expect.arrayContaining(published)]);
    }
  });
});
