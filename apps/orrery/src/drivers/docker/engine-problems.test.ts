import { expect, it } from '@jest/globals';
import { engineObstacle, engineProblem } from './engine-problems.ts';

it.each([
  [
    'darwin',
    'Cannot connect to the Docker daemon at unix:///var/run/docker.sock.',
    /not running; start Docker Desktop/,
  ],
  ['win32', 'error during connect: Get "http://%2F%2F.%2Fpipe%2Fdocker_engine/info"', /start Docker Desktop/],
  ['linux', 'ERROR: Cannot connect to the Docker daemon at tcp://127.0.0.1:1.', /systemctl start docker/],
  ['linux', 'permission denied while trying to connect to the Docker daemon socket', /join the docker group/],
  ['linux', 'mkdir /var/lib/docker/volumes/a: no space left on device', /disk is full; docker system df/],
  ['linux', 'something else', /^docker failed: something else$/],
] as const)('on %s, explains %s', (platform, stderr, message) => {
  expect(engineProblem(stderr, platform)).toMatch(message);
});

it('accepts an engine of 1 GiB, of which the kernel keeps a part, and no smaller one', () => {
  expect(engineObstacle({ OSType: 'linux', MemTotal: 960 * 2 ** 20 })).toBeUndefined();
  expect(engineObstacle({ OSType: 'linux', MemTotal: 480 * 2 ** 20 })).toMatch(/has 480 MiB .* give it more/);
  expect(engineObstacle({ OSType: 'windows', MemTotal: 2 ** 34 })).toMatch(/switch it to Linux containers/);
});
