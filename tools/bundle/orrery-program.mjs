/* The entry of `orrery`. The launcher runs from a script with V8's code cache; the other commands load only the modules that they need. */
import { fileURLToPath } from 'node:url';

const { statSync } = process.getBuiltinModule('node:fs');
const launcherCommands = ['run', 'as-kube-apiserver'];

const [command, ...args] = process.argv.slice(2);
const flags = (args.includes('--') ? args.slice(0, args.indexOf('--')) : args).join(' ');
// A script has neither the help nor a source map, and a launcher of processes would hold the services' code in vain.
const profile = command === 'run' ? process.env.ORRERY_LAUNCHER_PROFILE : /(?<=--preset[ =])\w+/.exec(flags)?.[0];
const needsModules =
  /(^| )(-h|--help|--processes)( |$)/.test(flags) || profile === 'modules' || process.sourceMapsEnabled;
const beside = (name) => new URL(`./${name}.js`, import.meta.url);

if (command === 'as-etcd') await (await import(beside('etcd-main').href)).main(args.slice(args.indexOf('--') + 1));
else if (launcherCommands.includes(command) && !needsModules)
  await runLauncher(fileURLToPath(beside('launcher-script')));
else await import(beside('commands').href);

/** V8's flags are part of the cache's key: one that is set later than this makes each start write a cache that none can use. */
async function runLauncher(bundle) {
  const { CachedScript } = (await import('./cached-script.cjs')).default;
  if (command === 'as-kube-apiserver') delayOptimization();
  // The profile has the choices that decide which code runs in this process.
  const script = new CachedScript(bundle, ['', command, ...(profile?.match(/\w+/g) ?? [])].join('-'));
  // Root's files in a user's checkout would break that user's next build.
  const mayWrite = process.getuid?.() !== 0 || statSync(bundle).uid === 0;
  const loader = {
    import: (url) => import(url),
    flushCompileCache: () => mayWrite && script.lacksCache && script.keepCache(),
  };
  await script.run(loader).main().main();
}

/** Little of what a start runs is worth compiling in the background. `useCompilerTiers` lowers the first threshold once the cluster is ready. */
function delayOptimization() {
  // Another V8 may not know the flags.
  if (!process.versions.v8.startsWith('13.')) return;
  // First, because V8 rejects the code cache of Node's own modules under other flags.
  const used = 'cluster dns fs/promises http2 https perf_hooks readline timers/promises tty util worker_threads zlib';
  for (const name of used.split(' ')) process.getBuiltinModule(`node:${name}`);
  const { setFlagsFromString } = process.getBuiltinModule('node:v8');
  setFlagsFromString('--invocation-count-for-maglev=3000');
  setFlagsFromString('--invocation-count-for-turbofan=30000');
  setFlagsFromString('--no-maglev-inlining');
}
