import { spawnSync } from 'node:child_process';

/** Runs `script` in a Node process of its own, in `cwd` and with only `env`; `setup` holds the exports of the set-up module `file`. */
export function runWithSetupModule(file: string, script: string, cwd: string, env: NodeJS.ProcessEnv) {
  const module = JSON.stringify(new URL(file, import.meta.url).href);
  const args = ['--input-type=module', '--eval', `const setup = await import(${module}); ${script}`];
  return spawnSync(process.execPath, args, { cwd, env, encoding: 'utf8' });
}
