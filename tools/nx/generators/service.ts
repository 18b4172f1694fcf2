import type { GeneratorCallback, Tree } from 'nx/src/devkit-exports';
import { addEntry, addFiles, namesOf, runCommands } from './workspace-edits.ts';

/** A small service whose package files are copied. */
const model = 'apps/recorder';

/** Adds a built-in service to start from: it logs each namespace. */
export function addService(tree: Tree, options: { readonly name: string }): GeneratorCallback {
  const { name, type, value } = namesOf(options.name);
  if (tree.exists(`libs/${name}`)) throw new Error(`the package @orrery/${name} exists: choose another name`);
  const manifest = JSON.parse(tree.read(`${model}/package.json`, 'utf8') ?? '');
  const { references: _, ...tsconfig } = JSON.parse(tree.read(`${model}/tsconfig.json`, 'utf8') ?? '');
  const dependencies = { '@nestjs/common': manifest.dependencies['@nestjs/common'] };
  const json = (content: object) => `${JSON.stringify(content, undefined, 2)}\n`;
  addFiles(tree, {
    [`apps/${name}/package.json`]: json({ ...manifest, name: `@orrery/${name}`, dependencies }),
    [`apps/${name}/tsconfig.json`]: json(tsconfig),
    ...sourcesOf(name, type, value),
  });
  const imports = `import { ${value}Service } from '@orrery/${name}';\n`;
  addEntry(tree, 'libs/cluster/src/services.ts', 'services', [name, `${value}Service`], imports);
  addTableRow(tree, `| \`${name}\` | the cluster | \`system:${name}\` | namespaces |`);
  return runCommands(tree, [
    'npm run format',
    'npm install --no-save --no-audit --no-fund',
    'npm run build',
    'npm run manifests',
    'npm run rights',
    'node tools/pack/surface/main.ts',
    'UPDATE_GOLDEN=1 npm run test:unit -- monitoring-reference',
  ]);
}

function addTableRow(tree: Tree, row: string): void {
  const path = 'docs/internals/architecture.md';
  const text = tree.read(path, 'utf8') ?? '';
  const begin = text.indexOf('| service | runs for |');
  if (begin < 0) throw new Error(`${path} has no table of services: update this generator`);
  const end = text.indexOf('\n\n', begin);
  tree.write(path, `${text.slice(0, end)}\n${row}${text.slice(end)}`);
}

function sourcesOf(name: string, type: string, value: string): Record<string, string> {
  return {
    [`apps/${name}/src/index.ts`]: `import { type BuiltInService, serviceModule } from '@orrery/service';
import { type ${type}Config, ${value}User } from './${name}.ts';

export type { ${type}Config };

export const ${value}Service: BuiltInService<${type}Config> = {
  name: '${name}',
  user: ${value}User,
  apiRights: [{ verbs: ['list', 'watch'], apiGroups: [''], resources: ['namespaces'] }],
  follows: [{ group: '', resource: 'namespaces' }],
  settings: () => ({ ignoredPrefix: 'kube-' }),
  settingNames: { ignoredPrefix: true },
  module: serviceModule(async () => (await import('./${name}.module.ts')).${type}Module),
};
`,
    [`apps/${name}/src/main.ts`]: `import { runService } from '@orrery/service';
import { ${value}Service } from './index.ts';

await runService(${value}Service);
`,
    [`apps/${name}/src/${name}.module.ts`]: `import { Module } from '@nestjs/common';
import { CONFIG, Manager, provideClass, provideManager, type Token } from '@orrery/service';
import { ${type}, type ${type}Config, ${value}User } from './${name}.ts';

const OWN_CONFIG: Token<${type}Config> = CONFIG;

@Module({
  providers: [provideManager(OWN_CONFIG, () => ({ user: ${value}User })), provideClass(${type}, [OWN_CONFIG, Manager])],
})
export class ${type}Module {}
`,
    [`apps/${name}/src/${name}.ts`]: `import { Namespace } from '@orrery/api/objects';
import type { Manager } from '@orrery/service';

export const ${value}User = 'system:${name}';

export interface ${type}Config {
  /** Namespaces whose names begin with it are not logged. */
  readonly ignoredPrefix: string;
}

export class ${type} {
  constructor(
    private readonly config: ${type}Config,
    private readonly manager: Manager,
  ) {}

  async onApplicationBootstrap(): Promise<void> {
    const { cluster, informers, startup } = this.manager;
    const logging = informers.for(Namespace).onChange(({ previous, current }) => {
      if (previous || !current || current.metadata.name.startsWith(this.config.ignoredPrefix)) return;
      cluster.host.logger.info('namespace found', { name: current.metadata.name });
    });
    await startup.run(logging);
    await startup.run(informers);
  }
}
`,
    [`test/cluster/services/${name}.test.ts`]: `import { expect, it } from '@jest/globals';
import { Namespace } from '@orrery/api';
import { startCluster } from '@orrery/testing';

it('${name} logs each namespace that it does not ignore', async () => {
  const cluster = await startCluster({ services: ['storage', 'apiserver', '${name}'] });
  try {
    await cluster.settle(cluster.api.create(Namespace, { metadata: { name: 'demo' } }));
    await cluster.time.settle();
    const found = cluster.log.lines.filter(({ message }) => message === 'namespace found');
    expect(found.map(({ fields }) => fields.name)).toEqual(['default', 'demo']);
  } finally {
    await cluster.close();
  }
});
`,
  };
}
