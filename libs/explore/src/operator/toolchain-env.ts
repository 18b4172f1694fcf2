import { join } from 'node:path';
import { macPythonUserBase } from '@orrery/runtime';

/** The places that toolchains find from the user's home, which the operator does not get. On Windows, Go's cache and Python's do not depend on it. */
export function toolchainEnv(platform: NodeJS.Platform, home: string, env: NodeJS.ProcessEnv): Record<string, string> {
  const common = { GOPATH: join(home, 'go') };
  if (platform === 'win32') return common;
  const [cache, config] =
    platform === 'darwin'
      ? [join(home, 'Library/Caches'), join(home, 'Library/Application Support')]
      : [env.XDG_CACHE_HOME || join(home, '.cache'), env.XDG_CONFIG_HOME || join(home, '.config')];
  return {
    ...common,
    GOCACHE: join(cache, 'go-build'),
    GOENV: join(config, 'go/env'),
    PYTHONUSERBASE: (platform === 'darwin' && macPythonUserBase(home, env)) || join(home, '.local'),
  };
}
