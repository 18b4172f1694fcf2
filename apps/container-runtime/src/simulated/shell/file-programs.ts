import { confirmMissing, fail, type Process, type Program, pathOf } from './process.ts';
import { NotUnderstood, print, type Steps, unknownOutput } from './shell-world.ts';

/** Programs that read and write the container's files, with the output of busybox. */
export const filePrograms: Readonly<Record<string, Program>> = {
  async *cat(args, process) {
    let status = 0;
    for (const name of args.length === 0 ? ['-'] : args) {
      if (name === '-') {
        yield process.input ? { do: 'print', to: 'stdout', bytes: process.input } : { do: 'echoInput' };
        continue;
      }
      if (name.startsWith('-')) throw new NotUnderstood(`cat ${name}`);
      const bytes = await process.world.files.read(pathOf(name, process));
      if (bytes && process.world.files.denies?.('read', pathOf(name, process)))
        status = yield* fail(`cat: can't open '${name}': Permission denied\n`, 1);
      else if (bytes) yield { do: 'print', to: 'stdout', bytes };
      else status = yield* missing(name, `cat: can't open '${name}'`, process);
    }
    return status;
  },
  async *ls(args, process) {
    const { files } = process.world;
    const given = operands(args);
    const madeUp = given.length < args.length;
    let status = 0;
    for (const name of given.length === 0 ? ['.'] : given) {
      const path = pathOf(name, process);
      const names = (await files.list(path)) ?? ((await files.read(path)) && [name]);
      if (names === undefined) status = yield* missing(name, `ls: ${name}`, process);
      else for (const found of names) yield { ...print(`${found}\n`), madeUp };
      if (names !== undefined && files.absence(`${path}/*`) === 'unknown') yield unknownOutput;
    }
    return status;
  },
  async *touch(args, process) {
    const { files } = process.world;
    for (const name of operands(args)) {
      const path = pathOf(name, process);
      if ((!files.isReadOnly(path) && (await files.read(path))) || (await files.write(path, new Uint8Array())))
        continue;
      yield print(`touch: ${name}: Read-only file system\n`, 'stderr');
      return 1;
    }
    return 0;
  },
  async *mkdir(args, process) {
    const { files } = process.world;
    for (const name of operands(args.filter((_, at) => !/^-\w*m$/.test(args[at - 1] ?? '')))) {
      const path = pathOf(name, process);
      if (!files.isReadOnly(path)) await files.makeDirectory(path);
      else if (!(await files.list(path))) {
        // Images have nothing in /tmp.
        if (files.absence(path) !== 'missing' && !path.startsWith('/tmp/')) process.run.needs(`the directory ${path}`);
        return yield* fail(`mkdir: can't create directory '${name}': Read-only file system\n`, 1);
      }
    }
    return 0;
  },
  async *rm(args, process) {
    const { files } = process.world;
    for (const name of operands(args)) {
      const path = pathOf(name, process);
      if (!files.isReadOnly(path)) await files.remove(path);
      else if (await files.read(path)) return yield* fail(`rm: can't remove '${name}': Read-only file system\n`, 1);
    }
    return 0;
  },
  async *tail(args) {
    const follows = args.some((arg) => /^-[^-]*[fF]|^--follow/.test(arg));
    yield follows ? { do: 'sleep', duration: 'forever' } : unknownOutput;
    return 0;
  },
  async *pwd(_args, { workingDir }) {
    yield print(`${workingDir}\n`);
    return 0;
  },
};

function operands(args: readonly string[]): string[] {
  return args.filter((arg) => !arg.startsWith('-'));
}

async function* missing(name: string, complaint: string, process: Process): Steps {
  confirmMissing(pathOf(name, process), process);
  yield print(`${complaint}: No such file or directory\n`, 'stderr');
  return 1;
}
