/** @needs linux */
import { mkdirSync, mkdtempSync, rmSync, symlinkSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterAll, expect, it } from '@jest/globals';
import { firewalldBlocksPods } from '../../host/firewalld.driver.ts';

const root = mkdtempSync(join(tmpdir(), 'orrery-firewalld-'));
afterAll(() => rmSync(root, { recursive: true }));

it('reports firewalld while it runs without the bridge in a zone that admits pods', () => {
  const [units, zones] = [join(root, 'run/systemd/units'), join(root, 'etc/firewalld/zones')];
  for (const folder of [units, zones]) mkdirSync(folder, { recursive: true });
  const trust = (name: string) => writeFileSync(join(zones, 'orrery.xml'), `<zone><interface name="${name}"/></zone>`);
  expect(firewalldBlocksPods(root)).toBe(false);
  symlinkSync('0123456789abcdef', join(units, 'invocation:firewalld.service'));
  expect(firewalldBlocksPods(root)).toBe(true);
  trust('docker0');
  expect(firewalldBlocksPods(root)).toBe(true);
  trust('orrery0');
  expect(firewalldBlocksPods(root)).toBe(false);
});
