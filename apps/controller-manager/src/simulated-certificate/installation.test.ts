import { expect, it } from '@jest/globals';
import type { Pod } from '@orrery/api/objects';
import { simulatedInstallation } from './installation.ts';

const controller = {
  metadata: { namespace: 'pki', labels: { 'app.kubernetes.io/name': 'cert-manager' } },
  spec: { containers: [{ name: 'main', image: 'issuer', args: ['--cluster-resource-namespace', 'roots'] }] },
} as unknown as Pod;

it.each([
  ['operator', { clusterResourceNamespace: 'roots', ownsSecrets: false }],
  ['issuer', undefined],
])('with the image %s mapped, the simulated cert-manager is %j', (mapped, expected) => {
  expect(simulatedInstallation([controller], { hasMappings: true, isMapped: (image) => image === mapped })).toEqual(
    expected,
  );
});

it('a subchart with an alias is known by its image', () => {
  const containers = [{ name: 'main', image: 'example.com/cert-manager-controller:v1' }];
  const aliased = { metadata: { namespace: 'shop' }, spec: { containers } } as Pod;
  expect(simulatedInstallation([aliased], undefined)?.clusterResourceNamespace).toBe('shop');
});
