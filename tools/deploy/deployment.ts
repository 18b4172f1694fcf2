/** `orrery deployment write`, and also `--service`, which needs the checkout's bundler. Needs what `npm run build` makes. */
import { resolve } from 'node:path';
import { parseArgs } from 'node:util';
import { readSpec } from '@orrery/cluster';
import { type Command, defaultFlags, writeDeployment } from '@orrery/deploy';
import { deployedServices } from './user-services.ts';

const usage =
  'usage: npm run deployment -- FOLDER [--topology dev|ha] [--containers simulated|runc] [--nodes N]\n' +
  '         [--namespace NAME] [--server URL] [--registry HOST[/PATH]] [--node-folder PATH]\n' +
  '         [--config FILE] [--nats-url URL] [--service FILE]… [--reset service]';
const serviceOptions = { service: { type: 'string', multiple: true }, reset: { type: 'string' } } as const;

try {
  const command = parseCommand(process.argv.slice(2));
  const { folder } = command;
  await writeDeployment(command, deployedServices);
  process.stdout.write(`written to ${folder}; docs/guides/deploy.md says how to run it on Kubernetes or Docker\n`);
  process.stdout.write(`orrery deployment images ${JSON.stringify(folder)} builds its images\n`);
  // A user's module may have left a timer or a socket open.
  process.exit(0);
} catch (error) {
  process.stderr.write(`${error instanceof Error ? error.message : error}\n${usage}\n`);
  process.exit(2);
}

function parseCommand(args: string[]): Command {
  const options = Object.fromEntries(Object.keys(defaultFlags).map((name) => [name, { type: 'string' } as const]));
  const {
    positionals: [folder, ...more],
    values: { service, reset, config, ...flags },
  } = parseArgs({
    args,
    options: { ...options, ...serviceOptions, config: { type: 'string' } },
    allowPositionals: true,
  });
  if (!folder || more.length > 0) throw new Error('name one folder');
  if (reset !== undefined && reset !== 'service') throw new Error(`--reset takes service, not "${reset}"`);
  return {
    folder,
    flags,
    serviceFiles: service?.map((file) => resolve(file)) ?? (reset && []),
    config: config === undefined ? undefined : readSpec(config),
    warn: (warning) => process.stderr.write(`${warning}\n`),
  };
}
