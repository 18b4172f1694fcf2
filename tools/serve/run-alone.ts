import { basename, join } from 'node:path';
import { pathToFileURL } from 'node:url';
import { build, stop } from 'esbuild';
import { checkout } from '../bundle/destination.ts';
import { replaceFile } from '../bundle/replace-file.ts';
import { serviceBundle } from './service-bundle.ts';

/** Makes this process the service, so that signals and the exit code are its own. */
export async function runAlone(project: string, args: readonly string[]): Promise<void> {
  const options = serviceBundle(project, join(checkout.folder, 'node_modules/.cache/orrery/serve', basename(project)));
  // esbuild has printed the errors.
  const { outputFiles } = await build({ ...options, sourcemap: 'linked' }).catch(() => process.exit(1));
  await stop();
  for (const { path, contents } of outputFiles) replaceFile(path, contents);
  process.argv = [process.execPath, options.outfile, ...args];
  process.setSourceMapsEnabled(true);
  await import(pathToFileURL(options.outfile).href);
}
