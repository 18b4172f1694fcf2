import type { ProjectNames } from './project-names.ts';

/** The code of a new project, by path. For the name `website` it is that of `examples/vitest-typescript`; a test holds the two together. */
export function projectSources({ kind, name, operator }: ProjectNames): Record<string, string> {
  const [injectImport, inject] = kind === 'Inject' ? ['Inject as NestInject', 'NestInject'] : ['Inject', 'Inject'];
  return {
    'src/kind.ts': `import { defineKind, field, type ObjectOf } from 'orrery/controller';

export const ${kind} = defineKind({
  group: 'example.org',
  kind: '${kind}',
  spec: {
    image: field.string().rule("!self.endsWith(':latest')", 'name a version'),
    replicas: field.integer({ minimum: 0 }).default(1),
  },
  status: { ready: field.integer() },
  columns: { Image: '.spec.image', Ready: '.status.ready' },
});
export type ${kind} = ObjectOf<typeof ${kind}>;
`,
    'src/settings.ts': `import { Injectable } from '@nestjs/common';

/** The operator's configuration, which is read once, at its start. */
@Injectable()
export class ${kind}Settings {
  /** Goes before each image: \`mirror.example.org/\`. */
  readonly imagePrefix = process.env.IMAGE_PREFIX ?? '';
}
`,
    'src/reconciler.ts': `import { ${injectImport} } from '@nestjs/common';
import { Deployment } from 'orrery/api';
import { Reconciler, type SyncContext } from 'orrery/controller';
import { ${kind} } from './kind.ts';
import { ${kind}Settings } from './settings.ts';

// The name is stored in the cluster. If you change it, list the old one in \`formerNames\`.
@Reconciler({ name: '${name}', for: ${kind}, owns: [Deployment], prune: 'when-done', adopt: 'orphans' })
export class ${kind}Reconciler {
  constructor(@${inject}(${kind}Settings) private readonly settings: ${kind}Settings) {}

  async sync({ metadata, spec }: ${kind}, { apply, setStatus, setCondition }: SyncContext<${kind}>) {
    const labels = { 'example.org/${kind.toLowerCase()}': metadata.name };
    const containers = [{ name: 'main', image: this.settings.imagePrefix + spec.image }];
    const template = { metadata: { labels }, spec: { containers } };
    const { status } = await apply(Deployment, {
      spec: { replicas: spec.replicas, selector: { matchLabels: labels }, template },
    });
    const ready = status.readyReplicas ?? 0;
    setStatus({ ready });
    setCondition('Ready', ready >= spec.replicas, 'PodsCounted', \`\${ready} of \${spec.replicas} pods are ready\`);
  }
}
`,
    'src/reconciler.test.ts': `import { testReconciler } from 'orrery/testing';
import { expect, test } from 'vitest';
import { ${kind} } from './kind.ts';
import { ${kind}Reconciler } from './reconciler.ts';
import { ${kind}Settings } from './settings.ts';

const timeout = process.env.ORRERY_KEEP_CLUSTER ? 0 : 120_000;

test('the pods follow the spec, whatever goes wrong', { timeout }, async () => {
  await testReconciler(${kind}Reconciler, {
    providers: [${kind}Settings],
    cluster: { version: '1.38', skipIdle: true },
    steps: [
      {
        name: 'create',
        act: (api) => ${kind}.client(api).create('shop', { image: 'nginx:1.29' }),
        check: async (api) => expect((await ${kind}.client(api).get('shop'))?.status?.ready).toBe(1),
      },
      {
        name: 'scale up',
        act: (api) => ${kind}.client(api).patch('shop', { replicas: 2 }),
        check: async (api) => expect((await ${kind}.client(api).get('shop'))?.status?.ready).toBe(2),
      },
    ],
  });
});
`,
    'src/main.ts': `import { NestFactory } from '@nestjs/core';
import { defineOperator, manifestsYaml } from 'orrery/controller';
import { OperatorModule } from 'orrery/nest';
import { ${kind}Reconciler } from './reconciler.ts';
import { ${kind}Settings } from './settings.ts';

const operator = defineOperator({ name: '${operator}', reconcilers: [${kind}Reconciler] });

const [command, image] = process.argv.slice(2);
if (command === 'manifests') process.stdout.write(manifestsYaml(operator, { image }));
else {
  const module = OperatorModule.register(operator, { providers: [${kind}Settings] });
  const app = await NestFactory.createApplicationContext(module, { logger: ['error', 'warn'] });
  // Without this, SIGTERM does not release the Lease, and the first process of a container ignores it.
  app.enableShutdownHooks();
}
`,
    'src/service.ts': `import { defineOperator } from 'orrery/controller';
import { operatorService } from 'orrery/nest';
import { ${kind}Reconciler } from './reconciler.ts';
import { ${kind}Settings } from './settings.ts';

// For \`orrery up --service dist/service.js\`, in place of main.ts and the manifests.
export default operatorService(defineOperator({ name: '${operator}', reconcilers: [${kind}Reconciler] }), {
  providers: [${kind}Settings],
});
`,
    'sample.yaml': `apiVersion: example.org/v1
kind: "${kind}"
metadata:
  name: shop
spec:
  image: nginx:1.29
  replicas: 2
`,
    'tsconfig.json': `{
  "compilerOptions": {
    "target": "ES2026",
    "module": "NodeNext",
    "strict": true,
    "experimentalDecorators": true,
    "emitDecoratorMetadata": true,
    "rewriteRelativeImportExtensions": true,
    "rootDir": "src",
    "outDir": "dist",
    "types": ["node"]
  },
  "include": ["src"]
}
`,
  };
}
