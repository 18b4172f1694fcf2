import { describe, expect, it } from '@jest/globals';
import { MemoryBroker, Subjects } from '@orrery/bus';
import { controlv1, statusv1 } from '@orrery/proto';
import { virtualHost } from '@orrery/runtime';
import { type Service, type ServiceContext, startService } from '@orrery/service';

/** A service that becomes ready when its tide comes in. */
class Harbour {
  readonly checkName = 'tide';
  isOpen = false;
  readonly tide = Promise.withResolvers<void>();

  health(): string | undefined {
    return this.isOpen ? undefined : 'the water is low';
  }
  async onApplicationBootstrap(): Promise<void> {
    await this.tide.promise;
    this.isOpen = true;
  }
  beforeApplicationShutdown(): void {
    this.isOpen = false;
  }
}
class HarbourModule {}
const harbourService: Service<Harbour> = {
  name: 'harbour',
  module: (harbour) => ({ module: HarbourModule, providers: [{ provide: Harbour, useValue: harbour }] }),
};

function place() {
  const host = virtualHost({ seed: 1 });
  const broker = new MemoryBroker({ timers: host.time });
  const subjects = new Subjects('sea');
  const context: ServiceContext = { host, bus: broker.connect(), subjects, instance: 'north.1' };
  const client = broker.connect();
  const ask = async () =>
    statusv1.StatusResponse.decode(await client.request(subjects.status('harbour', 'north.1'), new Uint8Array()));
  const order = async (wanted: controlv1.Request['order']) => {
    await client.request(subjects.control('harbour', 'north.1'), controlv1.Request.encode({ order: wanted }).finish());
  };
  return { context, ask, order, time: host.time, logger: host.logger };
}
const facts = { processId: 7, version: '1' };

describe('startService', () => {
  it('has the instance say what it waits for while it starts, and that it is healthy afterwards', async () => {
    const harbour = new Harbour();
    const { context, ask, time } = place();
    const starting = startService(harbourService, harbour, context, facts);
    await time.settle();
    expect(await ask()).toMatchObject({
      starting: true,
      healthy: false,
      processId: 7,
      checks: [{ name: 'tide', healthy: false, message: 'the water is low' }],
    });
    harbour.tide.resolve();
    const running = await starting;
    expect(await ask()).toMatchObject({ starting: false, healthy: true });
    await running.stop();
    await expect(ask()).rejects.toMatchObject({ name: 'NoResponderError' });
  });

  it('reports what the instance has sent, by subject, for a bounded number of subjects', async () => {
    const harbour = new Harbour();
    harbour.tide.resolve();
    const { context, ask } = place();
    const module: typeof harbourService.module = (config, own) => {
      for (let pier = 0; pier < 40; pier += 1)
        own.bus.publish(`${own.subjects.cluster}.pier.${pier}`, new Uint8Array());
      own.bus.publish(`${own.subjects.cluster}.pier.0`, new Uint8Array());
      return harbourService.module(config, own);
    };
    const running = await startService({ ...harbourService, module }, harbour, context, facts);
    const { traffic, ownProcess, faulted } = await ask();
    expect({ ownProcess, faulted }).toEqual({ ownProcess: false, faulted: false });
    expect(traffic?.sent).toHaveLength(33);
    expect([traffic?.sent[0], traffic?.sent[32]]).toEqual([
      { subject: 'pier.0', count: 2 },
      { subject: '', count: 8 },
    ]);
    await running.stop();
  });

  it('stops the service when it does not start, and throws why', async () => {
    const harbour = new Harbour();
    const { context, ask } = place();
    const reason = new Error('no tide today');
    harbour.tide.reject(reason);
    harbour.isOpen = true;
    await expect(startService(harbourService, harbour, context, facts)).rejects.toBe(reason);
    expect(harbour.isOpen).toBe(false);
    await expect(ask()).rejects.toMatchObject({ name: 'NoResponderError' });
  });

  it('has the instance write more or less to its log, as an operator asks', async () => {
    const harbour = new Harbour();
    harbour.tide.resolve();
    const { context, order, logger } = place();
    const running = await startService(harbourService, harbour, context, facts);
    await order({ $case: 'setLogLevel', value: { level: 'error' } });
    const own = context.host.logger.child({ pier: 1 });
    own.warn('fog');
    own.error('storm');
    expect(logger.lines.map(({ message }) => message)).toEqual(['service started', 'storm']);
    await expect(order({ $case: 'setLogLevel', value: { level: 'loud' } })).rejects.toMatchObject({
      remoteName: 'OrderRefusedError',
    });
    await running.stop();
  });

  it('has every leader among the providers leave its place, and refuses where there is none', async () => {
    const harbour = Object.assign(new Harbour(), { leads: true, leaveLeadership: async () => {} });
    harbour.leaveLeadership = async () => {
      harbour.leads = false;
    };
    harbour.tide.resolve();
    const led = place();
    const running = await startService(harbourService, harbour, led.context, facts);
    await led.order({ $case: 'leaveLeadership', value: {} });
    expect(harbour.leads).toBe(false);
    await running.stop();

    const other = new Harbour();
    other.tide.resolve();
    const leaderless = place();
    const alone = await startService(harbourService, other, leaderless.context, facts);
    await expect(leaderless.order({ $case: 'leaveLeadership', value: {} })).rejects.toMatchObject({
      remoteMessage: 'the service has no leader',
    });
    await alone.stop();
  });

  it('has the instance use new certificates, where it has any', async () => {
    const harbour = Object.assign(new Harbour(), { flag: '', renewCertificates });
    function renewCertificates(this: { flag: string }, settings: { flag: string }): void {
      this.flag = settings.flag;
    }
    harbour.tide.resolve();
    const { context, order } = place();
    const running = await startService(harbourService, harbour, context, facts);
    await order({ $case: 'renewCertificates', value: { settings: JSON.stringify({ flag: 'new' }) } });
    expect(harbour.flag).toBe('new');
    await running.stop();
  });
});
