import type { ProjectNames } from './project-names.ts';

/** The code of a new project, by path. For the name `website` it is that of `examples/vitest-typescript`; a test holds the two together. */
export function projectSources({ kind, operator }: ProjectNames): Record<string, string> {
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
    'src/reconciler.ts': `import { Deployment } from 'orrery/api';
import { Reconciler, type SyncContext } from 'orrery/controller';
import { ${kind} } from './kind.ts';

@Reconciler({ for: ${kind}, owns: [Deployment] })
export class ${kind}Reconciler {
  async sync({ metadata, spec }: ${kind}, { apply, setStatus, setCondition }: SyncContext<${kind}>) {
    const labels = { 'example.org/${kind.toLowerCase()}': metadata.name };
    const template = { metadata: { labels }, spec: { containers: [{ name: 'main', image: spec.image }] } };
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

const timeout = process.env.ORRERY_KEEP_CLUSTER ? 0 : 120_000;

test('the pods follow the spec, whatever goes wrong', { timeout }, async () => {
  await testReconciler(${kind}Reconciler, {
    cluster: { version: '1.36', skipIdle: true },
    // Add 'lost-node' with a second node, and 'round-trip' with a second version of the kind.
    failOn: ['drift', 'recreate', 'lost-pod'],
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
    'src/main.ts': `import { defineOperator, manifestsYaml, runOperator } from 'orrery/controller';
import { ${kind}Reconciler } from './reconciler.ts';

const operator = defineOperator({ name: '${operator}', reconcilers: [${kind}Reconciler] });

const [command, image] = process.argv.slice(2);
if (command === 'manifests') process.stdout.write(manifestsYaml(operator, { image }));
else await runOperator(operator);
`,
    'src/service.ts': `import { defineOperator } from 'orrery/controller';
import { operatorService } from 'orrery/nest';
import { ${kind}Reconciler } from './reconciler.ts';

// For \`orrery up --service dist/service.js\`, in place of main.ts and the manifests.
export default operatorService(defineOperator({ name: '${operator}', reconcilers: [${kind}Reconciler] }));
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
    "target": "ES2022",
    "module": "NodeNext",
    "strict": true,
    "experimentalDecorators": true,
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
