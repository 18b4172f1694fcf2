import { execFile } from 'node:child_process';
import { cpSync, existsSync, mkdirSync, readdirSync, readFileSync, writeFileSync } from 'node:fs';
import { basename, delimiter, join } from 'node:path';
import { promisify } from 'node:util';
import { npmCommand } from '../setup/npm-command.mjs';
import { builtOnce } from '../test/built-once.ts';
import { packedOnce } from './packed-once.ts';

export const checkout = join(import.meta.dirname, '../..');
const quietly = ['--no-audit', '--no-fund', '--no-update-notifier', '--loglevel=error'];

interface Manifest {
  readonly scripts: Readonly<Record<string, string>>;
  readonly dependencies?: Readonly<Record<string, string>>;
  readonly devDependencies: Readonly<Record<string, string>>;
}

const manifestOf = (...folder: string[]): Manifest =>
  JSON.parse(readFileSync(join(checkout, ...folder, 'package.json'), 'utf8'));

/** The examples that are npm projects. */
const npmExamples = readdirSync(join(checkout, 'examples')).filter((name) =>
  existsSync(join(checkout, 'examples', name, 'package.json')),
);

/** What the examples need beside Orrery, unless the checkout has it in the same version. */
export function missingRunners(): string[] {
  const ours = manifestOf().devDependencies;
  return npmExamples
    .map((example) => manifestOf('examples', example))
    .flatMap(({ dependencies, devDependencies }) => Object.entries({ ...dependencies, ...devDependencies }))
    .filter(([name, version]) => name !== 'orrery' && ours[name] !== version)
    .map(([name, version]) => `${name}@${version}`)
    .concat(`@types/node@${ours['@types/node']}`);
}

/** A project in which npm has installed the checkout's package, without a registry and without the user's npm cache. Only read it. */
export async function installedOnce(): Promise<string> {
  const tarball = await packedOnce();
  return builtOnce({ kind: 'installed', inputs: [], settings: [tarball] }, async (directory) => {
    const cache = `--cache=${join(directory, '.npm')}`;
    await new UserProject(directory).run(...npmCommand(['install', '--offline', cache, ...quietly, tarball]));
  });
}

/** Somebody's npm project outside the checkout. Jest and the compiler come from the checkout, at the end of its PATH. */
export class UserProject {
  readonly folder: string;
  readonly env: NodeJS.ProcessEnv;

  constructor(folder: string) {
    this.folder = folder;
    mkdirSync(folder, { recursive: true });
    if (!existsSync(join(folder, 'package.json'))) writeFileSync(join(folder, 'package.json'), '{ "private": true }');
    const PATH = [join(folder, 'node_modules/.bin'), process.env.PATH, join(checkout, 'node_modules/.bin')].join(
      delimiter,
    );
    this.env = { ...process.env, PATH, NODE_OPTIONS: '', NODE_COMPILE_CACHE: undefined, NO_COLOR: '1' };
  }

  /** Answers all that the program printed; a failure throws with it. */
  async run(program: string, args: readonly string[], subfolder = '.'): Promise<string> {
    const options = { cwd: join(this.folder, subfolder), env: this.env, maxBuffer: 64 << 20 };
    const { stdout, stderr } = await promisify(execFile)(program, args, options).catch((error) => {
      throw new Error(`${error.message}${error.stdout}`);
    });
    return stdout + stderr;
  }

  /** The path of the checkout's tarball, which all projects share. */
  pack(): Promise<string> {
    return packedOnce();
  }

  /** Copies the shared installation of the checkout's package. */
  async installOrrery(): Promise<void> {
    const installed = await installedOnce();
    for (const name of ['node_modules', 'package-lock.json'])
      cpSync(join(installed, name), join(this.folder, name), { recursive: true, verbatimSymlinks: true });
  }

  async install(...args: string[]): Promise<void> {
    await this.run('npm', ['install', '--prefer-offline', ...quietly, ...args]);
  }

  /** Copies an example into a subfolder of its name. */
  copyExample(name: string): void {
    cpSync(join(checkout, 'examples', name), join(this.folder, name), {
      recursive: true,
      filter: (path) => basename(path) !== 'node_modules',
    });
  }

  /** Runs the script of `npm test`, without the time that npm takes to start. */
  testExample(name: string): Promise<string> {
    this.copyExample(name);
    return this.run('sh', ['-c', manifestOf('examples', name).scripts.test ?? 'false'], name);
  }
}
