import { expect, it } from '@jest/globals';
import { chooseVersion, type VersionChoice } from './choose-version.ts';

const [ancient, old, current] = [['0.3.1'], ['0.3.1', '0.4.0'], ['0.3.1', '0.4.0', '1.0.0', '1.1.0']];
const network = { cniVersion: '1.0.0', cniVersions: ['0.3.1', '0.4.0', '1.0.0', '1.1.0'] };

it.each<[string, Record<string, string[]>, VersionChoice]>([
  ['packaged plugins that know the version stay', { '/usr': current, '/opt': current }, { cniVersion: '1.0.0' }],
  ['old plugins get the highest version that they report', { '/usr': old }, { cniVersion: '0.4.0' }],
  ['newer plugins go before old ones', { '/usr': old, '/opt': current }, { cniVersion: '1.0.0', firstFolder: '/opt' }],
  ['still older plugins do not', { '/usr': old, '/opt': ancient }, { cniVersion: '0.4.0' }],
  ['plugins without a common version report their own error', { '/usr': ['0.1.0'] }, { cniVersion: '1.0.0' }],
])('%s', async (_, reported, expected) => {
  const supports = async ({ cniVersion, firstFolder = '/usr' }: VersionChoice) =>
    reported[firstFolder]?.includes(cniVersion) === true;
  expect(await chooseVersion(network, Object.keys(reported), supports)).toEqual(expected);
});

it('a network with one version is taken as it is', async () => {
  const supports = async ({ firstFolder }: VersionChoice) => firstFolder === '/opt';
  expect(await chooseVersion({ cniVersion: '0.3.1' }, ['/usr', '/opt'], supports)).toEqual({ cniVersion: '0.3.1' });
});
