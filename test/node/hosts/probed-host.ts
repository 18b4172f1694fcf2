import { mkdirSync } from 'node:fs';
import { join } from 'node:path';
import { UserProject } from '../../../tools/pack/user-project.ts';
import type { Outcome } from '../../support/orrery-command.ts';
import type { RootlessMachine } from '../rootless/rootless-machine.ts';

/** An unprivileged user's host with the installed package, on which conditions are made. The data directory is `~/disk/.orrery`. */
export class ProbedHost {
  /** Lines of shell that run before each of the user's commands. */
  readonly profile = ['export PATH=~/bin:~/project/node_modules/.bin:$PATH', 'cd ~/disk'];

  constructor(readonly machine: RootlessMachine) {}

  async start(): Promise<void> {
    await this.machine.start();
    await new UserProject(join(this.machine.folder, 'project')).installOrrery();
    mkdirSync(join(this.machine.folder, 'bin'));
    await this.machine.shell('mkdir disk calls tmp');
    this.profile.push('export TMPDIR=~/tmp');
  }

  /** As the user. */
  run(script: string): Promise<Outcome> {
    return this.machine.run(['bash', '-ec', [...this.profile, script].join('\n')], '', 280_000);
  }

  /** What a script of the user prints, on either stream. */
  async print(script: string): Promise<string> {
    const { stdout, stderr } = await this.run(script);
    return (stdout + stderr).trim();
  }

  /** Puts a program first on `PATH`. Its arguments are appended to `~/calls/NAME`. */
  async provide(name: string, program: string): Promise<void> {
    const calls = join(this.machine.folder, 'calls', name);
    await this.machine.asRoot(
      `printf '#!/bin/sh\\necho "$*" >> ${calls}\\nexec ${program} "$@"\\n' > ~/bin/${name}; chmod 755 ~/bin/${name}`,
    );
  }

  /** The path at which `orrery doctor` finds a program. */
  async found(name: string): Promise<string> {
    const { checks } = JSON.parse((await this.run('orrery doctor --json')).stdout);
    return checks.find((check: { name: string }) => check.name === name).detail;
  }
}
