import { expect } from '@jest/globals';
import { ServiceAccount } from '@orrery/api';
import { CertificateAuthority } from '@orrery/certificates';
import { ControllerRuntime } from '@orrery/controller';
import { controllers, ObjectGraph } from '@orrery/controller-manager';
import { FaultyProcess, type FaultyProcessOptions } from '@orrery/testing';
import { startQuietCluster } from '../support/quiet-cluster.ts';
import { type ControllerScenario, scenarios } from './controller-scenarios.ts';

const alarms = ['reconcile does not return', 'reconcile writes in a circle'];
const controlPlane = ['storage', 'apiserver', 'controller-manager'] as const;

function scenarioOf(name: string): ControllerScenario {
  const scenario = scenarios[name];
  if (scenario !== undefined) return scenario;
  throw new Error(
    `${name} has no scenario. Add one under its name to test/controllers/controller-scenarios.ts: the objects that give it work, and what it makes of them.`,
  );
}

/** A cluster without the controller, with the scenario's objects. */
export async function prepared(name: string) {
  const scenario = scenarioOf(name);
  const cluster = await startQuietCluster({
    services: controlPlane,
    ...scenario.cluster,
    controllers: ['*', `-${name}`],
  });
  const { api, certificates } = cluster;
  const config = {
    clusterCidr: '10.244.0.0/16',
    certificateAuthority: certificates.authority.certificate,
    serviceAccountKey: certificates.serviceAccountKey,
    legacyTokenCleanUpPeriodMs: 1_000,
    namespaceDeletionGracePeriodMs: 50,
    leaderElect: false,
  };
  const authority = CertificateAuthority.load(certificates.authority, cluster.time);
  const signingAuthority = () => authority;
  if (name !== 'serviceaccount-controller') {
    await cluster.waitFor(ServiceAccount, { namespace: 'default', name: 'default' }, (found) => found !== undefined);
  }
  await cluster.settle(scenario.given(api, cluster));

  /** One life of the controller, from its start to the end of its time. Tells whether it was killed. */
  const live = async (strikes: FaultyProcessOptions['strikes'], lifetime: string | number): Promise<boolean> => {
    const life = new FaultyProcess(await cluster.connect('tested'), { strikes });
    const from = { host: life.host, bus: life.bus, subjects: life.subjects, api: life.api };
    const death = new Promise((resolve) => life.host.death?.addEventListener('abort', resolve));
    const runtime = new ControllerRuntime({ ...from, sharesObjects: true });
    const graph = new ObjectGraph(from);
    runtime.register((informers) => {
      const made = controllers[name]?.({ ...from, config, informers, graph, signingAuthority });
      if (made === undefined) throw new Error(`${name} is not in the table`);
      return made;
    });
    graph.start();
    await cluster.settle(Promise.race([runtime.start(), death]));
    await cluster.time.advance(lifetime);
    await cluster.settle(Promise.race([Promise.all([runtime.stop(), graph.stop()]), death]));
    return life.isDead;
  };
  const checkOutcome = async (): Promise<void> => {
    const [actual, expected] = await cluster.settle(scenario.outcome(api));
    if (typeof expected === 'object' && expected !== null) expect(actual).toMatchObject(expected);
    else expect(actual).toEqual(expected);
    expect(cluster.log.lines.filter(({ message }) => alarms.includes(message))).toEqual([]);
    await cluster.close();
  };
  return { lifetime: scenario.lifetime ?? 200, live, checkOutcome };
}
