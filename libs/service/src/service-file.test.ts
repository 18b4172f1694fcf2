import { describe, expect, it } from '@jest/globals';
import * as fc from 'fast-check';
import {
  checkServiceFile,
  overrideOfFlag,
  overridesOfEnvironment,
  ServiceFileError,
  withOverrides,
} from './service-file.ts';

const file = { cluster: 'one', instance: 'a', folder: '/a', settings: { leaderElect: true, nodeName: 'n' } };
const set = (...flags: string[]) => checkServiceFile(withOverrides(file, flags.map(overrideOfFlag)));

describe('the configuration of a service', () => {
  it.each([
    ['settings.leaderElect=False', { leaderElect: false, nodeName: 'n' }],
    ['settings.nodeName=007', { leaderElect: true, nodeName: '007' }],
    ['settings.nodeName=1', { leaderElect: true, nodeName: '1' }],
    ['settings.nodeName=null', { leaderElect: true }],
    ['settings.members=["a=b"]', { ...file.settings, members: ['a=b'] }],
    ['settings.labels.example\\.org/x="1"', { ...file.settings, labels: { 'example.org/x': '1' } }],
  ])('takes --set %s', (flag, settings) => {
    expect(set(flag).settings).toEqual(settings);
  });

  it('comes from variables alone, fields winning over their object', () => {
    const overrides = overridesOfEnvironment({
      ORRERY_SET_BUS__PASSWORD: '1234',
      ORRERY_SET_BUS: '{"servers":["nats:4222"],"password":"old"}',
      ORRERY_SET_SETTINGS__LEADER_ELECT: 'false',
      ORRERY_SET_PROBE_PORT: '8080',
      ORRERY_SERVICE_HOST: '10.0.0.1',
    });
    expect(withOverrides({}, overrides)).toEqual({
      bus: { servers: ['nats:4222'], password: '1234' },
      probePort: 8080,
      settings: { leaderElect: false },
    });
  });

  it.each([
    ['leaderElect=false', '--set leaderElect: there is no such field'],
    ['settings.leaderElect=no', 'leaderElect takes a JSON boolean'],
    ['cluster.name=x', 'cluster has no fields'],
    ['logLevel=verbose', 'field logLevel must be one of debug, info, warn, error'],
    ['probePort=65536', 'field probePort must be a number'],
    ['bus.servers=nats:4222', 'a list of servers'],
    ['folder=null', 'field folder is missing'],
    ['logLevel', '--set takes FIELD=VALUE'],
  ])('refuses --set %s', (flag, message) => {
    expect(() => set(flag)).toThrow(message);
  });

  it('takes or refuses any flag, and changes no other object', async () => {
    const word = fc.constantFrom('settings', '__proto__', 'constructor', 'x', '.', '.', '=', '\\', '1', '{', 'null');
    const before = JSON.stringify(file);
    const property = fc.property(fc.array(word), (words) => {
      try {
        set(`settings.${words.join('')}`);
      } catch (error) {
        expect(error).toBeInstanceOf(ServiceFileError);
      }
      expect([JSON.stringify(file), Object.keys(Object.prototype)]).toEqual([before, []]);
    });
    await fc.assert(property, { seed: 1, numRuns: 300 });
  });
});
