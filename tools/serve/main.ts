/**
 * `nx serve SERVICE`: runs a service from its sources.
 *
 *   main.ts apps/SERVICE [--name CLUSTER | --data DIR]    in place of its instances in a running cluster, again after each edit
 *   main.ts apps/SERVICE ARGUMENT…                        once and by itself, with the service's own flags or configuration file
 */
import { basename, resolve } from 'node:path';
import { parseArgs } from 'node:util';
import { bundlePage } from '../bundle/bundle-page.ts';
import { checkout } from '../bundle/destination.ts';
import { runAlone } from './run-alone.ts';

const [path = '', ...args] = process.argv.slice(2);
const project = resolve(path);
const options = { name: { type: 'string' }, data: { type: 'string' } } as const;
const { tokens } = parseArgs({ args, options, strict: false, tokens: true });
const isConfigured =
  tokens.some((token) => token.kind !== 'option' || !Object.hasOwn(options, token.name)) ||
  (args.length === 0 && Object.keys(process.env).some((name) => name.startsWith('ORRERY_SET_')));

if (basename(project) === 'dashboard') await bundlePage(checkout);
if (isConfigured) await runAlone(project, args);
else {
  try {
    await (await import('./run-in-cluster.ts')).runInCluster(project, parseArgs({ args, options }).values);
    process.exit(0);
  } catch (error) {
    process.stderr.write(`serve: ${error instanceof Error ? error.message : error}\n`);
    process.exit(1);
  }
}
