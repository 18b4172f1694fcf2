/** @needs go, helm */
import assert from 'node:assert/strict';
import { existsSync, mkdirSync, readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { after, test } from 'node:test';
import { Session } from './session.mts';

// Go's telemetry process outlives the command, and must not write to a directory that is being deleted.
process.env.XDG_CONFIG_HOME = import.meta.dirname;
const user = new Session();
after(() => user.close());

test('go-clock gives a command an overlay of the time package', async () => {
  const [, overlay] = /-overlay=([^"\n]+)/.exec(await user.orrery('go-clock -- go env GOFLAGS'));
  const { Replace } = JSON.parse(readFileSync(overlay, 'utf8'));
  assert.ok(Object.keys(Replace).some((path) => path.endsWith('/src/time/time.go')));
  assert.ok(Object.values(Replace).every(existsSync));
});

test('check renders a chart with its values', async () => {
  const chart = join(user.directory, 'pier');
  mkdirSync(join(chart, 'templates'), { recursive: true });
  writeFileSync(join(chart, 'Chart.yaml'), 'apiVersion: v2\nname: pier\nversion: 1.0.0\n');
  writeFileSync(join(chart, 'templates/map.yaml'), 'apiVersion: v1\nkind: ConfigMap\nmetadata:\n  name: {{ .Values.name }}\n');
  writeFileSync(join(user.directory, 'east.yaml'), 'name: east\n');
  const check = 'check pier --kubernetes-version 1.36 --values east.yaml';
  await user.orrery(check);
  await assert.rejects(user.orrery(check, '--set', 'name=No_Name'), { code: 1, stdout: /No_Name/ });
});
