import { expect, it } from '@jest/globals';
import { parseCommandLine } from '../command-line/command-line.ts';
import { commands } from '../command-table.ts';
import { dockerPlaceOf } from './run-in-place.driver.ts';

const place = (line: string) => dockerPlaceOf(parseCommandLine(line.split(' '), commands));

it('transfers every file that a command in the container names', () => {
  const overlooked = commands.flatMap((command) => {
    const found = dockerPlaceOf({ command, operands: [] });
    if (typeof found === 'string' || 'rejected' in found) return [];
    const files = [
      ...(command.operands ?? []).flatMap((operand, at) => (/FILE|DIR|PATH/.test(operand) ? at : [])),
      ...Object.entries<{ value?: string }>(command.flags ?? {}).flatMap(([flag, { value = '' }]) =>
        /FILE|DIR|PATH/.test(value) ? flag : [],
      ),
    ];
    const transferred = [...(found.inputs ?? []), ...(found.outputs ?? []), 'bus-file', 'deployment'];
    return files.filter((file) => !transferred.includes(file)).map((file) => `${command.name} ${file}`);
  });
  expect(overlooked).toEqual([]);
});

it.each([
  ['why pod web', { inputs: ['encryption-provider-config'] }],
  ['why --file run.orrery', 'host'],
  ['chaos list --bus-file bus.json', 'host'],
  ['chaos library', 'host'],
  ['doctor --probe', 'host'],
  ['doctor --cluster', {}],
  ['dashboard', 'relay'],
  ['dashboard run.orrery', 'host'],
  ['upgrade', { rejected: expect.any(String) }],
  ['image map web=./web', { rejected: expect.any(String) }],
])('with --driver docker, orrery %s runs in its place', (line, expected) => {
  expect(place(line)).toEqual(expected);
});

it('sends an experiment only if it is a file', () => {
  expect(place('chaos run scheduler-gone')).toHaveProperty('inputs', []);
  expect(place('chaos run mine.yaml')).toHaveProperty('inputs', [0]);
});
