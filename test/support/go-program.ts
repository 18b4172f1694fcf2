import { execFile } from 'node:child_process';
import { availableParallelism } from 'node:os';
import { join } from 'node:path';
import { promisify } from 'node:util';
import { builtOnce } from '../../tools/test/built-once.ts';

const repository = join(import.meta.dirname, '../..');
/** A first build compiles Kubernetes' libraries. */
const buildTimeoutMs = 1_200_000;

/** The binary of `go build` or `go test -c` for a directory. It is built once for all test files, with this process's caches of Go. */
export async function goProgram(directory: string, verb: 'build' | 'test', ...flags: string[]): Promise<string> {
  const args = ['-C', directory, verb, '-buildvcs=false', '-ldflags=-s -w'];
  const inputs = [
    directory,
    ...flags.filter((flag) => flag.endsWith('.go')),
    'clients/go',
    'examples/controller-runtime',
    'test/explore/operators',
    'apps/orrery/go-clock',
  ];
  // One compiler for each core, with one thread each, takes less CPU time than compilers that compete for all cores.
  const options = { cwd: repository, env: { ...process.env, GOMAXPROCS: '1' }, timeout: buildTimeoutMs };
  const built = await builtOnce({ kind: 'go', inputs, settings: [...args, ...flags] }, (output) =>
    promisify(execFile)(
      'go',
      [...args, `-p=${availableParallelism()}`, '-o', join(output, 'program'), ...flags],
      options,
    ),
  );
  return join(built, 'program');
}

/** Fills Go's cache with controller-runtime, for a test that calls `go` itself. Two builds at once would both compile it. */
export async function compileControllerRuntime(): Promise<void> {
  await goProgram(join(repository, 'test/explore/operators'), 'build');
}
