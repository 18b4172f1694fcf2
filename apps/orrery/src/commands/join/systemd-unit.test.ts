import { expect, it } from '@jest/globals';
import { selinuxRefusal, systemdUnit } from './systemd-unit.driver.ts';
import { environmentFile, networkSettings } from './unit-environment.ts';

it('a unit passes on a path that has quotes, specifiers, variables and a line break', () => {
  const root = '/srv/"a" %h $HOME\nUser=7';
  const lines = systemdUnit(['/bin/node', `--data=${root}`], root, '/bin', 0).split('\n');
  expect(lines).toContain(String.raw`ExecStart="/bin/node" "--data=/srv/\"a\" %%h $$HOME\nUser=7"`);
  expect(lines.filter((line) => line.startsWith('User='))).toEqual(['User=0']);
});

it('a unit names its environment file literally, whatever systemd would expand', () => {
  expect(systemdUnit(['/bin/node'], '/srv/a [1]* %h', '/bin', 0).split('\n')).toContain(
    String.raw`EnvironmentFile=-/srv/a \[1]\* %%h/unit.env`,
  );
});

it('the environment file has the proxy and CA settings, and no others', () => {
  const environment = {
    https_proxy: 'http://u:a"$b\\@proxy:3128',
    NO_PROXY: '',
    SSL_CERT_DIR: 'cas:/etc/cas',
    HOME: '/',
  };
  expect(environmentFile(networkSettings(environment, '/srv')).split('\n')).toEqual([
    String.raw`https_proxy="http://u:a\"\$b\\@proxy:3128"`,
    'SSL_CERT_DIR="/srv/cas:/etc/cas"',
    '',
  ]);
});

it.each([
  ['/home/a/.nvm/versions/node/v24.9.0/bin/node', true, true],
  ['/root/node_modules/node/bin/node', true, true],
  ['/root/node_modules/node/bin/node', false, false],
  ['/usr/local/lib/node_modules/orrery/node_modules/node/bin/node', true, false],
])('%s, with SELinux enforcing: %s, gets a warning: %s', (binary, isEnforcing, isRefused) => {
  expect(selinuxRefusal(binary, isEnforcing)?.includes(binary) ?? false).toBe(isRefused);
});
