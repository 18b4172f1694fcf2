import { expect, it } from '@jest/globals';
import { engineFactsOf } from '@orrery/cluster/basics';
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
  ['darwin', 'Cannot connect to Podman. Please verify your connection', /podman machine start/],
  ['linux', 'Get "https://r.example/v2/": x509: certificate signed by unknown authority', /system's trust store/],
  ['linux', 'something else', /^docker failed: something else$/],
] as const)('on %s, explains %s', (platform, stderr, message) => {
  expect(engineProblem(stderr, platform)).toMatch(message);
});

const obstacleOf = (info: object) => engineObstacle(engineFactsOf({ OSType: 'linux', MemTotal: 2 ** 34, ...info }));

it('accepts an engine of 1 GiB, of which the kernel keeps a part, and no smaller one', () => {
  expect(obstacleOf({ MemTotal: 960 * 2 ** 20 })).toBeUndefined();
  expect(obstacleOf({ MemTotal: 480 * 2 ** 20 })).toMatch(/has 480 MiB .* give it more/);
  expect(obstacleOf({ OSType: 'windows' })).toMatch(/switch it to Linux containers/);
});

it("accepts rootless Docker only with cgroups, and rootless Podman's API not even with them", () => {
  const rootless = { SecurityOptions: ['name=rootless'], CgroupDriver: 'systemd' };
  expect(obstacleOf(rootless)).toBeUndefined();
  expect(obstacleOf({ ...rootless, CgroupDriver: 'none' })).toMatch(/has no cgroups/);
  expect(obstacleOf({ ...rootless, BuildahVersion: '1.39.3' })).toMatch(/^Podman runs without root/);
});

it("names the architecture of Apple's computers as images do", () => {
  expect(engineFactsOf({ Architecture: 'aarch64' }).architecture).toBe('arm64');
});
