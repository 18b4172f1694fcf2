import { expect, it } from '@jest/globals';
import { envtestOptions } from './envtest-options.ts';
import { chosenComponents } from './presets.ts';
import { apiServerFlags, UpstreamFlags } from './upstream-flags.ts';

it('takes no fixed port but the one that envtest has chosen', () => {
  const options = envtestOptions(new UpstreamFlags(['--secure-port=41000'], apiServerFlags), chosenComponents({}));
  expect(options).toMatchObject({ port: 41_000, dashboardPort: 0, controllerManagerPort: 0, schedulerPort: 0 });
});
