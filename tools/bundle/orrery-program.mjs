/* The entry of `orrery`. The launcher runs from a script with V8's code cache; the other commands load only the modules that they need. */
const launcherCommands = ['run', 'as-kube-apiserver', 'run-simulated-nodes'];

const [command, ...args] = process.argv.slice(2);
const flags = (args.includes('--') ? args.slice(0, args.indexOf('--')) : args).join(' ');
const profile = command === 'run' ? process.env.ORRERY_LAUNCHER_PROFILE : /(?<=--preset[ =])\w+/.exec(flags)?.[0];
// A script has neither the help nor a source map, and a worker would hold the control plane's code in vain.
const needsModules =
  /(^| )(-h|--help|--processes)( |$)/.test(flags) || profile === 'modules' || process.sourceMapsEnabled;
const beside = (name) => new URL(`./${name}.js`, import.meta.url);

if (command === 'as-etcd') await (await import(beside('etcd-main').href)).main(args.slice(args.indexOf('--') + 1));
else if (launcherCommands.includes(command) && !needsModules) await runLauncher();
else await import(beside('commands').href);

async function runLauncher() {
  const { runScript } = await import('./run-script.mjs');
  if (command === 'run-simulated-nodes') return runScript('simulated-nodes');
  if (command === 'as-kube-apiserver') delayOptimization();
  // Flags are typed by hand, and may differ from an inherited profile.
  const slice = profile?.startsWith('processes-') && args.length === 2 ? 'launcher-of-processes' : 'launcher';
  return runScript(slice, [command, ...(profile?.match(/\w+/g) ?? [])].join('-'));
}

/** Little of what a start runs is worth compiling in the background. `useCompilerTiers` lowers the first threshold once the cluster is ready. */
function delayOptimization() {
  // Another V8 may not know the flags.
  if (!/^14\./.test(process.versions.v8)) return;
  // First, because V8 rejects the code cache of Node's own modules under other flags.
  const used = 'cluster dns fs/promises http2 https perf_hooks readline timers/promises tty util worker_threads zlib';
  for (const name of used.split(' ')) process.getBuiltinModule(`node:${name}`);
  const { setFlagsFromString } = process.getBuiltinModule('node:v8');
  setFlagsFromString('--invocation-count-for-maglev=3000');
  setFlagsFromString('--invocation-count-for-turbofan=30000');
  setFlagsFromString('--no-maglev-inlining');
}
