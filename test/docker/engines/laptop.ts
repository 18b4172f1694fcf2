import { chownSync, mkdirSync, rmSync, symlinkSync } from 'node:fs';
import { join } from 'node:path';
import { ShopProject } from '../../seeded/shop-project.ts';
import { EngineUser, nobody } from '../engine-user.ts';
import type { Engine } from './engine-table.ts';

/** One host with an engine and its user, who has the seeded example with the installed package. */
export class Laptop extends EngineUser {
  readonly shop: ShopProject;

  /** `variables` are those of the example's suites. */
  constructor(
    private readonly engine: Engine,
    variables: readonly string[] = [],
  ) {
    super();
    this.shop = new ShopProject(this, variables);
  }

  override async start(): Promise<void> {
    await super.start();
    const [bin, runtime] = [join(this.folder, 'bin'), join(this.folder, 'run')];
    await this.shop.unpack();
    for (const name of ['docker', 'orrery']) rmSync(join(bin, name));
    symlinkSync(this.shop.path('node_modules/.bin/orrery'), join(bin, 'orrery'));
    this.install('env');
    mkdirSync(runtime, { mode: 0o700 });
    chownSync(runtime, nobody, nobody);
    await this.asRoot(`mount -t tmpfs tmpfs /run; mount --make-rshared /; ${this.engine.setUp}`);
    if (this.engine.userSetUp) await this.shell(this.engine.userSetUp);
  }

  override get environment(): NodeJS.ProcessEnv {
    const own = { DOCKER_HOST: `unix://${this.folder}/docker.sock`, XDG_RUNTIME_DIR: join(this.folder, 'run') };
    return { ...super.environment, ...own };
  }

  protected override get id(): number {
    return this.engine.isRoot ? 0 : nobody;
  }

  /** All containers and volumes. */
  onEngine(): Promise<string> {
    return this.shell('docker ps --all --quiet; docker volume ls --quiet');
  }
}
