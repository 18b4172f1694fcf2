import { describe, expect, it } from '@jest/globals';
import { UsageError } from '@orrery/cluster/basics';
import { apiServerChoice, type Choice, chosenComponents, environmentChoice } from './presets.ts';
import { apiServerFlags, UpstreamFlags } from './upstream-flags.ts';

describe('the components of an envtest cluster', () => {
  it.each<[Choice[], object]>([
    [[{}], { nodes: 1, controllers: ['*'], addOns: true, nodeAuthorizer: true }],
    [[{ nodes: '0', controllers: '' }], { nodes: 0, controllers: [], nodeAuthorizer: true }],
    [[{ controllers: 'job-controller' }], { controllers: ['job-controller'] }],
    [[{ preset: 'bare' }], { nodes: 0, controllers: [], addOns: false }],
    [[{ preset: 'bare', controllers: 'job-controller' }], { nodes: 0, controllers: ['job-controller'] }],
    [[{ preset: 'full', controllers: '-job-controller' }], { controllers: ['*', '-job-controller'], addOns: true }],
    [[{ preset: 'full', nodes: '2' }, { nodes: '3' }, {}], { nodes: 3, addOns: true }],
    [[{ nodes: '3', controllers: '*' }, { preset: 'bare' }], { nodes: 0, controllers: [] }],
  ])('follow from %j', (choices, expected) => {
    expect(chosenComponents(...choices)).toMatchObject(expected);
  });

  it('lose a controller of the preset by its current or its former name', () => {
    const { controllers } = chosenComponents({
      preset: 'cleanup',
      controllers: '-garbagecollector,-namespace-controller',
    });
    expect(controllers).toContain('serviceaccount-controller');
    expect(controllers).not.toContain('garbage-collector-controller');
    expect(controllers).not.toContain('namespace-controller');
  });

  it('are chosen by repeated flags and by non-empty environment variables', () => {
    const args = ['--orrery-controllers=job-controller', '--orrery-controllers=ttl-controller'];
    const flags = apiServerChoice(new UpstreamFlags(args, apiServerFlags));
    const environment = environmentChoice({ ORRERY_ENVTEST_PRESET: '', ORRERY_ENVTEST_NODES: '2' });
    expect(chosenComponents({ preset: 'full' }, environment, flags)).toMatchObject({
      nodes: 2,
      controllers: ['*', 'job-controller', 'ttl-controller'],
    });
  });

  it.each<[Choice, string]>([
    [{ preset: 'constructor' }, 'must be bare or cleanup or full'],
    [{ preset: 'cleanup', nodes: '1' }, '--preset cleanup has no nodes'],
    [{ nodes: '251' }, 'from 0 to 250'],
    [{ controllers: 'jobs' }, '"jobs" is not in the list of known controllers'],
  ])('are refused for %j', (choice, message) => {
    expect(() => chosenComponents(choice)).toThrow(UsageError);
    expect(() => chosenComponents(choice)).toThrow(message);
  });
});
