import { expect, it } from '@jest/globals';
import * as fc from 'fast-check';
import { parseCommandLine } from '../../command-line/command-line.ts';
import { commands } from '../../command-table.ts';
import { FileNames, remoteArguments } from './remote-arguments.ts';

const text = fc.oneof(fc.string({ unit: 'grapheme' }), fc.constantFrom('--help', '-n', '--', '--data=/', '$&'));

it("gives the container's command the user's text unchanged, for the cluster that it has there", async () => {
  await fc.assert(
    fc.property(text, text, (search, service) => {
      const args = remoteArguments('logs', 'dev', { search, follow: true, data: '/elsewhere' }, [service]);
      const { command, given, operands } = parseCommandLine(args, commands);
      expect([command.name, { ...given }, operands]).toEqual([
        'logs',
        { search, follow: true, name: 'dev' },
        [service],
      ]);
    }),
    { seed: 91, numRuns: 50 },
  );
});

it("keeps any file in the session's directory, and gives messages its name back", async () => {
  await fc.assert(
    fc.property(fc.array(text, { maxLength: 12 }), (hostNames) => {
      const names = new FileNames('/var/tmp/orrery-AbCdEf');
      const paths = hostNames.map((name) => names.add(name));
      for (const path of paths) expect(path).toMatch(/^\/var\/tmp\/orrery-AbCdEf\/\d+-[\w.-]*$/);
      expect(paths.map((path) => names.translate(`wrote ${path}`))).toEqual(hostNames.map((name) => `wrote ${name}`));
    }),
    { seed: 91 },
  );
});

it('keeps the extension of a Windows path', () => {
  expect(new FileNames('/d').add('C:\\Users\\Zoë\\my images.tar.gz')).toBe('/d/0-my_images.tar.gz');
});

it.each([
  ['/var/lib/orrery/dev is not empty.', '/home/$&/dev is not empty.'],
  ['/var/lib/orrery/dev/container-runtime.json: bad', '/home/$&/dev/container-runtime.json: bad'],
  ["write '/var/lib/orrery/dev/images/a'", "write 'images/a in the cluster's Docker volume'"],
  ['/var/lib/orrery/dev-2 and /mnt/var/lib/orrery/dev', '/var/lib/orrery/dev-2 and /mnt/var/lib/orrery/dev'],
])('shows the message %s as %s', (message, shown) => {
  expect(new FileNames('/d', { name: 'dev', root: '/home/$&/dev' }).translateMessage(message)).toBe(shown);
});
