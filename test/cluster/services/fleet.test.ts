import { describe, expect, it } from '@jest/globals';
import { Module } from '@nestjs/common';
import { MemoryBroker, Subjects } from '@orrery/bus';
import { statusv1 } from '@orrery/proto';
import { virtualHost } from '@orrery/runtime';
import { CONFIG, provide, serviceModule, startService, token } from '@orrery/service';

const FIRST = token<object>('FIRST');
const SECOND = token<object>('SECOND');

const first = provide(FIRST, [CONFIG], async (steps) => ({
  checkName: 'first',
  health: () => 'not well',
  onApplicationBootstrap: () => (steps as string[]).push('start'),
  beforeApplicationShutdown: () => (steps as string[]).push('stop'),
}));
const second = provide(SECOND, [CONFIG, FIRST], (steps, injected) => ({
  onApplicationShutdown: () => (steps as string[]).push(`close after ${Reflect.get(injected, 'checkName')}`),
}));

async function start(metadata: Parameters<typeof Module>[0], inFleet: boolean) {
  class TriedModule {}
  Module(metadata)(TriedModule);
  const host = virtualHost({ seed: 1 });
  const context = { host, bus: new MemoryBroker(host).connect(), subjects: new Subjects('test'), instance: 'node-1' };
  const steps: string[] = [];
  const service = { name: 'tried', module: serviceModule(async () => TriedModule) };
  const running = await startService(service, steps, context, { processId: 0, version: 'test', inFleet });
  const status = async () =>
    statusv1.StatusResponse.decode(
      await context.bus.request(context.subjects.status('tried', 'node-1'), new Uint8Array()),
    );
  return { running, steps, status };
}

describe.each([
  ['a Nest application', false],
  ['a member of a fleet', true],
])('%s', (_name, inFleet) => {
  it('injects providers, runs their hooks, and reports their health until it stops', async () => {
    const { running, steps, status } = await start({ providers: [first, second] }, inFleet);
    expect((await status()).checks).toEqual([{ name: 'first', healthy: false, message: 'not well' }]);
    expect(running.metrics()).toContain('orrery_service_check_healthy{check="first"} 0');
    await running.stop();
    expect(steps).toEqual(['start', 'stop', 'close after first']);
    await expect(status()).rejects.toMatchObject({ name: 'NoResponderError' });
  });
});

it.each([
  [{ providers: [second, first] }, 'TriedModule lists a provider before one that it injects'],
  [{ providers: [first], imports: [class Other {}] }, 'TriedModule must have providers, and no imports or controllers'],
])('rejects a module that a fleet cannot run', async (metadata, message) => {
  await expect(start(metadata, true)).rejects.toThrow(message);
});
