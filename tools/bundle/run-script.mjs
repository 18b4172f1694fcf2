import { fileURLToPath } from 'node:url';
import cached from './cached-script.cjs';

/**
 * Runs a slice of the launcher's script, with V8's code cache. `use` has the choices that decide which of its code runs. V8's flags are part of the
 * cache's key: one that is set later than this makes each start write a cache that none can use.
 */
export async function runScript(slice, use = '') {
  const bundle = fileURLToPath(new URL('./launcher-script.js', import.meta.url));
  const script = new cached.CachedScript(bundle, use && `-${use}`, slice);
  // Root's files in a user's checkout would break that user's next build.
  const mayWrite = process.getuid?.() !== 0 || process.getBuiltinModule('node:fs').statSync(bundle).uid === 0;
  const loader = {
    import: (url) => import(url),
    flushCompileCache: () => mayWrite && script.lacksCache && script.keepCache(),
  };
  const { main } = script.run(loader)[slice]();
  await (main ? main() : loader.running);
}
