import { join, sep } from 'node:path';
import { build, type Plugin } from 'esbuild';
import type { ScriptEntry } from '../bundle/bundle-script.ts';
import { relativeSpecifier } from '../bundle/relative-specifier.ts';

const root = join(import.meta.dirname, '../..');

/** The optional peer dependency, and the name of the only door that imports it. */
export const peer = 'testcontainers';
/** The modules that import the peer. */
const peerModules = join(root, 'libs/testing/src', peer);

export interface PeerDoor {
  /** CommonJS, which gets the rest of the product from a function `productEntry(specifier)`. */
  readonly code: string;
  /** What it asks that function for. */
  readonly entries: readonly ScriptEntry[];
}

/**
 * Bundles the modules that import the peer, apart from the product's script. Node itself runs that script, so under Jest it would get a second
 * copy of the peer, which knows nothing of the test's environment variables and exposed host ports.
 */
export async function bundlePeerDoor(source: string): Promise<PeerDoor> {
  const entries = new Map<string, string>();
  const restFromProduct: Plugin = {
    name: "the rest comes from the product's script",
    setup: ({ onResolve, onLoad }) => {
      onResolve({ filter: /^(\.|@orrery\/)/ }, ({ path, importer, resolveDir }) => {
        const target = path.startsWith('.') ? join(resolveDir, path) : path;
        if (!importer.startsWith(peerModules + sep) || target.startsWith(peerModules + sep)) return undefined;
        const specifier = target === path ? path : relativeSpecifier(root, target);
        entries.set(specifier, target);
        return { path: specifier, namespace: 'product' };
      });
      onLoad({ filter: /^/, namespace: 'product' }, ({ path }) => ({
        contents: `module.exports = productEntry(${JSON.stringify(path)});`,
      }));
    },
  };
  const { outputFiles } = await build({
    entryPoints: [source],
    absWorkingDir: root,
    bundle: true,
    write: false,
    platform: 'node',
    target: 'node26',
    format: 'cjs',
    conditions: ['source'],
    external: [peer],
    tsconfig: join(root, 'tsconfig.base.json'),
    plugins: [restFromProduct],
  });
  return {
    code: outputFiles.map(({ text }) => text).join(''),
    entries: [...entries.keys()].sort().map((specifier) => ({ specifier, source: entries.get(specifier) ?? '' })),
  };
}
