import { createRequire } from 'node:module';
import { resolve } from 'node:path';
import { pathToFileURL } from 'node:url';
import type { Plugin, PluginContext, PluginFactory } from '../framework/plugin.ts';

type PluginClass = new (context: PluginContext) => Plugin;

/** Loads users' plugins: each module's default export is a class. By the names under which configurations know them. */
export async function loadPluginModules(
  modules: Readonly<Record<string, string>>,
): Promise<Readonly<Record<string, PluginFactory>>> {
  const loaded = Object.entries(modules).map(async ([name, path]): Promise<[string, PluginFactory]> => {
    const { default: PluginOfUser } = (await importModule(resolve(path))) as { default?: PluginClass };
    if (typeof PluginOfUser !== 'function') throw new Error(`${path} has no class as its default export`);
    return [name, (context) => new PluginOfUser(context)];
  });
  return Object.fromEntries(await Promise.all(loaded));
}

/** Test clusters run from a cached script, which cannot `import`; so only a module that awaits while it loads is imported. */
async function importModule(path: string): Promise<unknown> {
  try {
    const loaded: unknown = createRequire(path)(path);
    return typeof loaded === 'function' ? { default: loaded } : loaded;
  } catch (error) {
    const { code } = error as NodeJS.ErrnoException;
    if (code !== 'ERR_REQUIRE_ASYNC_MODULE' && code !== 'ERR_REQUIRE_ESM') throw error;
    return import(pathToFileURL(path).href);
  }
}
