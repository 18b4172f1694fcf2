import { mkdirSync, readdirSync, realpathSync, rmSync, writeFileSync } from 'node:fs';
import { basename, join } from 'node:path';
import { context, type OutputFile, type Plugin, stop } from 'esbuild';
import { serviceBundle } from './service-bundle.ts';

export interface BundleListener {
  /** Resolves with true when every instance runs `program`: earlier bundles are then removed. */
  onBundle(program: string): Promise<boolean>;
  /** esbuild has printed its own errors by then. */
  onFailure(reason: string): void;
}

/** Bundles the service into a new file of `directory`, now and after each edit of a file that it imports. Returns what ends that. */
export async function watchService(
  project: string,
  directory: string,
  listener: BundleListener,
): Promise<() => Promise<void>> {
  mkdirSync(directory, { recursive: true });
  // Node resolves the links in a module's path, and the bundle finds the sources relative to that.
  const folder = realpathSync(directory);
  let count = 0;
  const publish = async (files: readonly OutputFile[]): Promise<void> => {
    const number = ++count;
    const program = join(folder, `${number}.mjs`);
    for (const { path, contents } of files) writeFileSync(path.endsWith('.map') ? `${program}.map` : program, contents);
    writeFileSync(program, `//# sourceMappingURL=${basename(program)}.map\n`, { flag: 'a' });
    if (!(await listener.onBundle(program))) return;
    for (const name of readdirSync(folder)) if (Number.parseInt(name, 10) < number) rmSync(join(folder, name));
  };
  const report: Plugin = {
    name: 'report each build',
    setup: ({ onEnd }) =>
      onEnd(({ errors, outputFiles = [] }) => {
        if (errors.length > 0) listener.onFailure('the build failed');
        else publish(outputFiles).catch((error: Error) => listener.onFailure(error.message));
      }),
  };
  const options = serviceBundle(project, folder);
  const watcher = await context({ ...options, plugins: [...options.plugins, report] });
  await watcher.watch();
  // Not `dispose`, which needs esbuild's process: Ctrl-C has terminated that too.
  return stop;
}
