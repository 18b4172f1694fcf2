import { Deployment } from '@orrery/api/objects';
import { Reconciler } from '@orrery/controller';
import { defineKind, defineOperator, field, manifestsYaml } from '@orrery/operator';
import type { ProjectNames } from './project-names.ts';

/** What `npm run manifests` prints in a new project. Its code cannot run before `npm install`, so its declarations are repeated here; a test compares. */
export function projectManifests({ kind, operator, image }: ProjectNames): string {
  const defined = defineKind({
    group: 'example.org',
    kind,
    spec: {
      image: field.string().rule("!self.endsWith(':latest')", 'name a version'),
      replicas: field.integer({ minimum: 0 }).default(1),
    },
    status: { ready: field.integer() },
    columns: { Image: '.spec.image', Ready: '.status.ready' },
  });

  @Reconciler({ for: defined, owns: [Deployment], prune: 'when-done', adopt: 'orphans' })
  class Declared {
    sync(): void {}
  }

  return manifestsYaml(defineOperator({ name: operator, reconcilers: [Declared] }), { image });
}
