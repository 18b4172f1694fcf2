import { pluralOf } from '@orrery/runtime';
import { initialFiles } from '../init/initial-files.ts';
import { chaosFiles, chaosReadme } from './project-chaos.ts';
import { eventDependencies, eventDevDependencies, eventSources, eventsReadme } from './project-events.ts';
import { projectManifests } from './project-manifests.ts';
import type { ProjectNames } from './project-names.ts';
import { projectSources } from './project-sources.ts';

const nestDependencies = {
  '@nestjs/common': '12.9.0',
  '@nestjs/core': '12.9.0',
  'reflect-metadata': '0.2.2',
  rxjs: '7.8.2',
};

/** All text files of a new project, by path. `archive` is the path of Orrery's package in it. */
export function projectFiles(names: ProjectNames, archive: string, hasEvents = false): Record<string, string> {
  const build = hasEvents ? 'buf generate && tsc' : 'tsc';
  const manifest = {
    name: names.operator,
    private: true,
    type: 'module',
    engines: { node: '>=26.15' },
    scripts: {
      build,
      test: 'vitest run --dir src',
      chaos: `${build} && node dist/chaos.js`,
      start: `${build} && node dist/main.js`,
      manifests: `${build} >&2 && node dist/main.js manifests`,
      undeploy: undeployScript(names),
    },
    dependencies: { ...nestDependencies, ...(hasEvents && eventDependencies), orrery: `file:${archive}` },
    devDependencies: {
      ...(hasEvents && eventDevDependencies),
      '@types/node': '26.6.13',
      typescript: '7.1.2',
      vitest: '5.1.2',
    },
  };
  return {
    ...projectSources(names),
    ...(hasEvents && eventSources(names)),
    ...chaosFiles(names, hasEvents),
    ...initialFiles(),
    'package.json': `${JSON.stringify(manifest, undefined, 2)}\n`,
    'manifests.yaml': projectManifests(names),
    'README.md': readme(names) + (hasEvents ? eventsReadme : '') + chaosReadme(hasEvents),
    Dockerfile: dockerfile,
    '.dockerignore': 'node_modules\ndist\n.orrery\n.git\n',
    '.gitignore': 'node_modules\ndist\n.orrery\nchaos.html\nchaos.xml\n',
  };
}

/** The objects and their children go while the operator still runs their finalizers, and the CRD after them, so that no new ones come. */
function undeployScript({ kind }: ProjectNames): string {
  const crd = `${pluralOf(kind.toLowerCase())}.example.org`;
  return [
    `kubectl delete ${crd} --all --all-namespaces --cascade=foreground`,
    `kubectl delete crd ${crd}`,
    'kubectl delete --ignore-not-found -f manifests.yaml',
  ].join(' && ');
}

const dockerfile = `FROM node:26-slim AS build
WORKDIR /operator
COPY . .
RUN npm install && npm run build && npm prune --omit=dev

FROM node:26-slim
WORKDIR /operator
COPY --from=build /operator/package.json ./
COPY --from=build /operator/node_modules node_modules
COPY --from=build /operator/dist dist
USER 1000
# V8 would otherwise size its heap for the host, and keep garbage of several times the caches.
CMD ["node", "--max-semi-space-size=4", "--heap-growing-percent=30", "dist/main.js"]
`;

function readme({ kind, operator, image }: ProjectNames): string {
  return `# ${operator}

Keeps a Deployment for each ${kind}. The kind is in \`src/kind.ts\`, what becomes of it in \`src/reconciler.ts\`, and the configuration in \`src/settings.ts\`. It needs Node 26.15 or later.

    npm install
    npm test

\`ORRERY_KEEP_CLUSTER=failed npm test\` keeps the cluster of a failed test open for kubectl.

## On your machine

Against the cluster of your kubeconfig; \`npx --no-install orrery up --bus memory\` starts one, from \`orrery.yaml\`.

    npm run --silent manifests | kubectl apply -f -
    kubectl apply -f sample.yaml
    npm start

## As a service of Orrery

\`src/service.ts\` runs on the cluster's bus, beside the scheduler. It needs no manifests.

    npm run build
    npx --no-install orrery up --service dist/service.js
    kubectl --kubeconfig .orrery/kubeconfig apply -f sample.yaml
    npx --no-install orrery logs ${operator}

## In a cluster

\`manifests.yaml\` is generated from the code: regenerate it after a change. Put your registry in place of \`example.org\`.

    docker build --push -t ${image} .
    npm run --silent manifests ${image} > manifests.yaml
    kubectl apply -f manifests.yaml

\`npm run undeploy\` deletes every ${kind} with its Deployment, and then the operator. \`kubectl delete -f\` alone would remove the operator before it has run its finalizers.

Keep \`vendor/\` under version control: it holds Orrery, and the \`orrery\` of npm's registry is another package.
`;
}
