import { expect, it } from '@jest/globals';
import { parseCommandLine } from '../../command-line/command-line.ts';
import { commands } from '../../command-table.ts';
import { placeOf } from './command-places.ts';

const place = (line: string) => placeOf(parseCommandLine(line.split(' '), commands));

it('decides about every command', () => {
  expect(commands.filter((command) => !placeOf({ command, operands: [] })).map(({ name }) => name)).toEqual([]);
});

it('transfers every file that a command in the container names', () => {
  const overlooked = commands.flatMap((command) => {
    const found = placeOf({ command, operands: [] });
    if (found?.kind !== 'container') return [];
    const files = [
      ...(command.operands ?? []).flatMap((operand, at) => (/FILE|DIR|PATH/.test(operand) ? at : [])),
      ...Object.entries<{ value?: string }>(command.flags ?? {}).flatMap(([flag, { value = '' }]) =>
        /FILE|DIR|PATH/.test(value) ? flag : [],
      ),
    ];
    const transferred = [...(found.inputs ?? []), ...(found.outputs ?? []), 'bus-file'];
    return files.filter((file) => !transferred.includes(file)).map((file) => `${command.name} ${file}`);
  });
  expect(overlooked).toEqual([]);
});

it.each([
  ['why pod web', 'container'],
  ['why --file run.orrery', 'host'],
  ['chaos list --bus-file bus.json', 'host'],
  ['chaos library', 'host'],
  ['time now --file ignored', 'container'],
  ['upgrade', 'rejected'],
  ['image map web=./web', 'rejected'],
])('orrery %s: %s', (line, kind) => {
  expect(place(line)?.kind).toBe(kind);
});

it('sends an experiment only if it is a file', () => {
  expect(place('chaos run scheduler-gone')).not.toHaveProperty('inputs');
  expect(place('chaos run mine.yaml')).toHaveProperty('inputs', [0]);
});
