import { join } from 'node:path';
import { macPythonUserBase } from '@orrery/runtime';

/** Whole names: `GO*` would include `GOOGLE_APPLICATION_CREDENTIALS`, and `NODE_*` would include `NODE_AUTH_TOKEN`. */
const toolchainVariables = [
  'PATH|LANG|LANGUAGE|LC_[A-Z]+|TZ|USER|LOGNAME|(DY)?LD_LIBRARY_PATH|SSL_CERT_(FILE|DIR)|ASDF_(DATA_)?DIR',
  'PATHEXT|SYSTEMROOT|SYSTEMDRIVE|WINDIR|COMSPEC|(LOCAL)?APPDATA',
  'GO(ROOT|PATH|ENV|CACHE|MODCACHE|FLAGS|TOOLCHAIN|WORK|EXPERIMENT|PROXY|NOPROXY|PRIVATE|SUMDB|NOSUMDB)',
  'GO(DEBUG|GC|MAXPROCS|MEMLIMIT|TRACEBACK|RACE|COVERDIR)|CGO_(ENABLED|[A-Z]+FLAGS)|CC|CXX|ORRERY_REAL_TIME',
  'NODE_(OPTIONS|PATH|ENV|V8_COVERAGE)',
  'PYTHON(PATH|HOME|USERBASE|UNBUFFERED|DONTWRITEBYTECODE|UTF8)|VIRTUAL_ENV|CONDA_PREFIX|PYENV_(ROOT|VERSION)',
  'JAVA_(HOME|TOOL_OPTIONS)|JDK_JAVA_OPTIONS|CLASSPATH',
  '(CARGO|RUSTUP)_HOME|RUST_(LOG|BACKTRACE)|DOTNET_ROOT',
];
/** Windows has `Path`. */
const toolchainVariable = new RegExp(`^(${toolchainVariables.join('|')})$`, 'i');

/** Whether a variable says how to find, build or run programs. */
export function isToolchainVariable(name: string): boolean {
  return toolchainVariable.test(name);
}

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
