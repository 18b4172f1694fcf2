/** An Nx plugin: gives each package, each directory of `test` and `tools` its targets, so that none of them repeats any configuration. */
import { globSync } from 'node:fs';
import { basename, join } from 'node:path/posix';
import type { CreateNodes, ProjectConfiguration, TargetConfiguration } from 'nx/src/devkit-exports';
import { serveArguments } from '../serve/serve-arguments.ts';

type Project = Omit<ProjectConfiguration, 'root'>;
type Targets = Record<string, TargetConfiguration>;

const commandLine = '@orrery/orrery';
/** Together they import every other package. */
const assemblies = [commandLine, '@orrery/testing', '@orrery/sim'];
const onAssemblies = (target: string) => ({ projects: assemblies, target });
const onBundle = { projects: [commandLine], target: 'bundle' };

export const createNodes: CreateNodes = [
  '{apps/*/package.json,libs/*/package.json,test/*/**/*.ts,tools/nx/projects.ts}',
  (files, _, { workspaceRoot }) => {
    const firstFiles = new Map(files.toReversed().map((file) => [rootOf(file), file]));
    return [...firstFiles].map(([root, file]) => [file, { projects: { [root]: projectAt(root, workspaceRoot) } }]);
  },
];

function rootOf(file: string): string {
  return file.startsWith('tools/') ? 'tools' : file.split('/', 2).join('/');
}

function projectAt(root: string, workspaceRoot: string): Project {
  const has = (pattern: string): boolean => globSync(join(root, pattern), { cwd: workspaceRoot }).length > 0;
  const checks = checkTargets(root, has('**/*.machine.test.ts'));
  if (root === 'tools' || root.startsWith('test/')) {
    const fixtures = root === 'test/support' ? [] : ['test-support'];
    const { test, ...others } = checks;
    // Tests that read the manual are in `tools`, so that a change of a page runs no cluster's tests.
    const inputs = [...testInputs, 'repository', ...(root === 'tools' ? ['manual'] : [])];
    return {
      name: root.replace('/', '-'),
      implicitDependencies: [...assemblies, ...fixtures],
      targets: has('**/*.test.ts') ? { ...others, test: { ...test, inputs } } : others,
    };
  }
  const own = root === 'apps/orrery' ? { bundle } : root.startsWith('apps/') ? serviceTargets(root) : {};
  return { targets: { build: buildTarget(root), ...checks, ...own } };
}

const testInputs = ['default', '^source', 'testRunner'];

function checkTargets(root: string, changesHost: boolean): Targets {
  const layers = root === 'tools' ? [] : [`depcruise --config .dependency-cruiser.cjs ${root}`];
  const folders = /^(apps|libs)\//.test(root) ? [`node tools/lint/one-way-folders.ts ${root}`] : [];
  return {
    lint: {
      command: [`biome ci --error-on-warnings ${root}`, ...layers, ...folders].join(' && '),
      cache: true,
      dependsOn: ['generate', '^generate'],
      inputs: ['default', '^source', 'lintRules'],
    },
    typecheck: {
      command: `node tools/nx/typecheck.ts ${root}`,
      cache: true,
      dependsOn: [onAssemblies('build')],
      inputs: [
        'default',
        '^source',
        'lintRules',
        '{workspaceRoot}/tsconfig.test.json',
        '{workspaceRoot}/tools/nx/typecheck.ts',
      ],
    },
    test: {
      command: `node tools/test/main.ts --project ${root}`,
      cache: true,
      dependsOn: [onBundle],
      inputs: testInputs,
      // Tests that change the host's network or mounts run alone.
      parallelism: !changesHost,
    },
  };
}

function buildTarget(root: string): TargetConfiguration {
  return {
    command: `tsc -b ${root}`,
    cache: true,
    dependsOn: ['generate', '^build'],
    inputs: ['source', '^source'],
    outputs: [
      '{projectRoot}/dist/**/*',
      '!{projectRoot}/dist/from-bundle/**',
      '!{projectRoot}/dist/{programs,page}/**',
    ],
  };
}

/** What tests, `orrery` and the services' processes load. */
const bundle: TargetConfiguration = {
  command: 'node tools/bundle/bundle-packages.ts && node tools/bundle/bundle-programs.ts',
  cache: true,
  dependsOn: [onAssemblies('build')],
  inputs: [
    { input: 'source', projects: ['@orrery/*'] },
    '{workspaceRoot}/tools/bundle/**',
    '{workspaceRoot}/package-lock.json',
    { runtime: 'node tools/bundle/source-commit.ts' },
  ],
  outputs: [
    '{projectRoot}/dist/programs/*.{js,map}',
    '{workspaceRoot}/apps/dashboard/dist/page',
    '{workspaceRoot}/apps/*/dist/from-bundle/*',
    '{workspaceRoot}/libs/*/dist/from-bundle/*',
    '{workspaceRoot}/node_modules/.cache/orrery/product',
  ],
};

/** Without a shell in between, `serve` notices when Nx is killed. */
const exec = process.platform === 'win32' ? '' : 'exec ';

function serviceTargets(root: string): Targets {
  const service = basename(root);
  return {
    // Not cached: an image also contains binaries of the host.
    image: {
      command: `node tools/deploy/images.ts dist/images/${service}.tar --service ${service}`,
      dependsOn: [onBundle],
    },
    serve: {
      command: `${exec}node ${serveArguments(root).join(' ')}`,
      continuous: true,
      dependsOn: ['^generate'],
    },
  };
}
