import { cpSync, globSync, symlinkSync } from 'node:fs';
import { join } from 'node:path';
import { UserProject } from '../../tools/pack/user-project.ts';
import { repetitions } from '../../tools/test/variations.ts';
import type { RootlessMachine } from '../node/rootless/rootless-machine.ts';
import { goProgram } from '../support/go-program.ts';
import { kubectlPath } from '../support/kubectl-versions.ts';
import { repository } from '../support/orrery-command.ts';
import { shopImage } from './shop-image.ts';

/** The longest suite has fifty resets. */
export const suiteTimeoutMs = 1_800_000;

/** `examples/seeded-shop` as the package ships it, in the home directory of a machine's user. In the long tier, each suite has two workers. */
export class ShopProject {
  private readonly project: UserProject;

  /** `variables` are added to the environment of the suites, as `NAME=VALUE`. */
  constructor(
    private readonly machine: Pick<RootlessMachine, 'folder' | 'run' | 'asRoot'>,
    private readonly variables: readonly string[] = [],
  ) {
    this.project = new UserProject(join(machine.folder, 'shop'));
  }

  async unpack(): Promise<void> {
    const { project } = this;
    await project.installOrrery();
    await project.run('tar', ['-xf', 'node_modules/orrery/dist/seeded-shop.tar']);
    cpSync(await shopImage(), this.path('shop.tar'));
    symlinkSync(kubectlPath(), this.path('node_modules/.bin/kubectl'));
    await this.machine.asRoot('mkdir ~/tmp; chown -R nobody ~/shop ~/tmp');
  }

  path(file: string): string {
    return join(this.project.folder, file);
  }

  /** A command line that runs a script in the project. */
  command(script: string): string[] {
    const path = `PATH=${this.machine.folder}/bin:${this.project.env.PATH}`;
    const variables = [path, `TMPDIR=${this.machine.folder}/tmp`, 'NO_COLOR=1'];
    return ['env', '-C', this.project.folder, ...variables, ...this.variables, 'sh', '-ec', script];
  }

  /** All that a script prints. Throws with it if the script fails. */
  async shell(script: string): Promise<string> {
    const { exitCode, stdout, stderr } = await this.machine.run(
      this.command(`exec 2>&1\n${script}`),
      '',
      suiteTimeoutMs,
    );
    if (exitCode !== 0) throw new Error(`exit code ${exitCode}:\n${stdout}${stderr}`);
    return stdout;
  }

  jest(resets: number): Promise<string> {
    return this.shell(`RESETS=${resets} jest --maxWorkers ${repetitions(1, 2)} --cacheDirectory ~/jest-cache`);
  }

  /** The machine reaches no registry, so the suite is compiled outside. */
  async go(resets: number): Promise<string> {
    cpSync(await goProgram(join(repository, 'examples/seeded-shop/go'), 'test', '-c'), this.path('go/suite'));
    return this.shell(`cd go; RESETS=${resets} ./suite -test.v -test.parallel 2`);
  }

  /** With the interpreter's real path: a version manager's link to it may be in root's home directory. */
  async pytest(resets: number): Promise<string> {
    const install = '-r python/requirements.txt ./node_modules/orrery/clients/python';
    const python = "$(python3.15 -c 'import os, sys; print(os.path.realpath(sys.executable))')";
    await this.project.run('sh', ['-ec', `"${python}" -m venv venv; venv/bin/pip install --no-compile ${install}`]);
    return this.shell(`RESETS=${resets} venv/bin/pytest -n 2 -v python`);
  }

  /** The processes, mounts and files that clusters have on the machine. */
  async leftovers(): Promise<string[]> {
    const files = globSync(['.local/state/orrery/{*,.*}', 'tmp/*orrery*'], { cwd: this.machine.folder });
    const inUse = await this.machine.asRoot(`grep -F ~/.local /proc/mounts || true
      for process in /proc/[0-9]*; do
        if [ "$(stat -c %U $process)" != root ] && grep -qzxF "HOME=$HOME" $process/environ; then xargs -0 < $process/cmdline; fi
      done 2> /dev/null || true`);
    return [...files, ...inUse.split('\n').filter(Boolean)];
  }
}
