import { expect, it } from '@jest/globals';
import { systemdUnit } from './systemd-unit.driver.ts';

it('a unit passes on a path that has quotes, specifiers, variables and a line break', () => {
  const root = '/srv/"a" %h $HOME\nUser=7';
  const lines = systemdUnit(['/bin/node', `--data=${root}`], root, '/bin', 0).split('\n');
  expect(lines).toContain(String.raw`ExecStart="/bin/node" "--data=/srv/\"a\" %%h $$HOME\nUser=7"`);
  expect(lines.filter((line) => line.startsWith('User='))).toEqual(['User=0']);
});
