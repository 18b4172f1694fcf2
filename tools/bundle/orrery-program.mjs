/* The entry of `orrery`. Servers run from a script with V8's code cache; the other commands load only the modules that they need. */
import { statSync } from 'node:fs';
import { fileURLToPath } from 'node:url';

const serverOf = new Map([
  ['run', 'launcher'],
  ['as-kube-apiserver', 'launcher'],
  ['as-etcd', 'etcd'],
]);

const [command, ...args] = process.argv.slice(2);
const flags = (args.includes('--') ? args.slice(0, args.indexOf('--')) : args).join(' ');
// A script has neither the help nor a source map, and a launcher of processes would hold the services' code in vain.
const server =
  /(^| )(-h|--help|--processes)( |$)/.test(flags) || process.sourceMapsEnabled ? undefined : serverOf.get(command);

if (server) await runServer(fileURLToPath(new URL(`./${server}-script.js`, import.meta.url)));
else await import(new URL('./commands.js', import.meta.url).href);

/** V8's flags are part of the cache's key: one that is set later than this makes each start write a cache that none can use. */
async function runServer(bundle) {
  const { CachedScript } = (await import('./cached-script.cjs')).default;
  // The choices that decide which code runs in this process.
  const choices = flags.match(/(?<=--(bus|containers|preset)[ =])\w+/g) ?? [];
  const script = new CachedScript(bundle, ['', command, ...choices].join('-'));
  // Root's files in a user's checkout would break that user's next build.
  const mayWrite = process.getuid?.() !== 0 || statSync(bundle).uid === 0;
  const loader = {
    import: (url) => import(url),
    flushCompileCache: () => mayWrite && script.lacksCache && script.keepCache(),
  };
  await script.run(loader).main().main();
}
