import { pluralOf } from '@orrery/runtime';
import type { ProjectNames } from './project-names.ts';

/** A new project's experiment, the script that sweeps it, and the workflow that runs both kinds of test, by path. */
export function chaosFiles(names: ProjectNames, hasEvents: boolean): Record<string, string> {
  return {
    'experiment.yaml': experiment(names) + (hasEvents ? eventProbes(names) : ''),
    'src/chaos.ts': `import { writeFileSync } from 'node:fs';
import { Logger } from '@nestjs/common';
import { startCluster } from 'orrery/testing';
${hasEvents ? "import ledger from './ledger.ts';\n" : ''}import operator from './service.ts';

// Runs experiment.yaml under each fault in turn, in virtual time. Arguments narrow it: npm run chaos ${names.operator} kill
const [service, fault] = process.argv.slice(2);
const seed = Number(process.env.SEED ?? 1);
Logger.overrideLogger(['error', 'warn']);
const cluster = await startCluster({ seed, skipIdle: true, moreServices: [operator${hasEvents ? ', ledger' : ''}] });
try {
  const result = await cluster.chaos.sweep({
    with: 'experiment.yaml',
    services: service ? [service] : undefined,
    faults: fault ? [fault] : undefined,
  });
  writeFileSync('chaos.html', await cluster.chaos.report(result));
  console.log(\`\${result.verdict}: \${result.reason}\`);
  process.exitCode = { Passed: 0, Failed: 1, Inconclusive: 3 }[result.verdict];
} finally {
  await cluster.close();
}
`,
    '.github/workflows/test.yml': `on: [push, pull_request]
jobs:
  test:
    runs-on: ubuntu-24.04
    steps:
      - uses: actions/checkout@v7
      - uses: actions/setup-node@v7
        with: {node-version: 26}
      - run: npm ci
      - run: npm run build && npm test
      - run: npm run chaos
      - uses: actions/upload-artifact@v7
        if: failure()
        with: {path: chaos.html}
`,
  };
}

function resourceOf({ kind }: ProjectNames): string {
  return `${pluralOf(kind.toLowerCase())}.example.org`;
}

function experiment(names: ProjectNames): string {
  const { kind, operator } = names;
  return `apiVersion: chaos.orrery.local/v1
kind: Experiment
metadata: {name: scale-up}
spec:
  question: Does a ${kind} scale up, whatever goes wrong?
  setup:
    - {apiVersion: example.org/v1, kind: "${kind}", metadata: {name: shop}, spec: {image: "nginx:1.29", replicas: 1}}
  changes:
    - after: 1s
      patch: {apiVersion: example.org/v1, kind: "${kind}", metadata: {name: shop}, spec: {replicas: 3}}
  # For orrery chaos run. A sweep brings its own.
  faults:
    - {kind: api-error, service: ${operator}, duration: 5s}
  probes:
    - {kind: object, resource: ${resourceOf(names)}, name: shop, condition: Ready}
    - {kind: object, resource: deployments, name: shop, expression: object.status.readyReplicas == 3, within: 1m}
`;
}

function eventProbes(names: ProjectNames): string {
  return `    - {kind: event, message: ${names.name}.changed, data: {uid: probe, name: probe}}
    # The ledger has recorded each generation, once.
    - kind: request
      message: ${names.name}.count
      resource: ${resourceOf(names)}
      name: shop
      dataExpression: "{'uid': object.metadata.uid}"
      expression: response.changes == object.metadata.generation
`;
}

export function chaosReadme(hasEvents: boolean): string {
  return `
## Under faults

\`npm run chaos\` runs \`experiment.yaml\` once for each fault, in virtual time, and writes \`chaos.html\`. \`.github/workflows/test.yml\` does that in CI. With \`nats-server\`, the same sweep strikes real processes:

    npm run build
    npx --no-install orrery up --processes --containers simulated --service dist/service.js${hasEvents ? ' --service dist/ledger.js' : ''}
    npx --no-install orrery chaos sweep --all-faults --with experiment.yaml --junit chaos.xml
`;
}
