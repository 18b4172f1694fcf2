import { afterEach, beforeEach, expect, it } from '@jest/globals';
import { succeeded } from '../support/orrery-command.ts';
import { TestMachine } from '../support/test-machine.ts';
import { webPod } from '../support/web.fixture.ts';

let machine: TestMachine;
beforeEach(() => {
  machine = new TestMachine();
  return machine.start();
});
afterEach(() => machine.remove());

it("down on a copy leaves the original's containers running, and down on a moved directory removes them", async () => {
  const untouched = await machine.state();
  await machine.up();
  await machine.apply(webPod('web', 'node-1'));
  await machine.kubectl('wait', '--for=condition=Ready', 'pod/web', '--timeout=90s');
  await machine.inPod('web', 'echo kept > /note');
  // Namespace files cannot be read.
  await machine.shell('cp -ax "$1" "$1 copy" || test -f "$1 copy/cluster-record.json"', machine.data);
  succeeded(await machine.orrery('down', '--data', `${machine.data} copy`));
  expect(await machine.inPod('web', 'cat /note')).toBe('kept');

  await machine.shell('mv "$1" "$1 moved"', machine.data);
  succeeded(await machine.orrery('down', '--data', `${machine.data} moved`));
  expect(await machine.state()).toBe(untouched);
});

it('on a full disk, upgrade changes nothing, down works, and up names the cause [long]', async () => {
  const fill = () => machine.shell('! cat /dev/zero >> "$1/filler"', machine.data);
  const full = { exitCode: 1, stderr: expect.stringContaining(`the disk of ${machine.data} is full`) };
  await machine.shell('mkdir "$1"; mount -t tmpfs -o size=96m tmpfs "$1"', machine.data);
  succeeded(await machine.orrery('up', '--containers=simulated'));
  await machine.kubectl('create', 'configmap', 'kept');
  await fill();
  expect(await machine.orrery('upgrade', '--kubernetes-version=1.37')).toMatchObject(full);
  expect(await machine.orrery('down')).toMatchObject({ exitCode: 0, stderr: '' });
  await fill();
  expect(await machine.orrery('up')).toMatchObject(full);

  await machine.shell('rm "$1/filler"', machine.data);
  succeeded(await machine.orrery('up'));
  expect(await machine.kubectl('get', 'configmaps')).toContain('kept');
  expect(await machine.kubectl('get', '--raw', '/version')).toContain('v1.38');
});
