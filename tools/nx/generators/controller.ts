import type { GeneratorCallback, Tree } from 'nx/src/devkit-exports';
import { addEntry, addFiles, namesOf, runCommands } from './workspace-edits.ts';

/** Adds a built-in controller to start from: it counts the keys of each ConfigMap that has its annotation. */
export function addController(tree: Tree, options: { readonly name: string }): GeneratorCallback {
  const { name, type, value } = namesOf(options.name.replace(/-controller$/, ''));
  const controller = `${name}-controller`;
  const annotation = `orrery.dev/${name}`;
  const manager = 'apps/controller-manager/src';
  addFiles(tree, {
    [`${manager}/${name}/plan-${name}.ts`]: `import type { ConfigMap } from '@orrery/api/objects';

export const ${value}Annotation = '${annotation}';

/** The annotation's new value; \`undefined\` if it is absent or correct. */
export function plan${type}({ metadata, data = {} }: ConfigMap): string | undefined {
  const current = metadata.annotations?.[${value}Annotation];
  const wanted = String(Object.keys(data).length);
  return current === undefined || current === wanted ? undefined : wanted;
}
`,
    [`${manager}/${name}/${name}.reconciler.ts`]: `import { ConfigMap, type ObjectKey } from '@orrery/api/objects';
import type { Informer, Informers } from '@orrery/client';
import { done, type Outcome, type ReconcileContext, Reconciler } from '@orrery/controller';
import { ${value}Annotation, plan${type} } from './plan-${name}.ts';

@Reconciler({ for: ConfigMap, name: '${controller}' })
export class ${type}Reconciler {
  private readonly configMaps: Informer<ConfigMap>;

  constructor(informers: Informers) {
    this.configMaps = informers.for(ConfigMap);
  }

  async reconcile(key: ObjectKey, { api }: ReconcileContext): Promise<Outcome> {
    const configMap = this.configMaps.lister.get(key);
    const count = configMap && plan${type}(configMap);
    if (count === undefined) return done();
    const annotations = { [${value}Annotation]: count };
    await api.patch(ConfigMap, key, { type: 'merge', body: { metadata: { annotations } } });
    return done();
  }
}
`,
    [`test/controllers/cases/${controller}.yaml`]: `counts the keys:
  - create ConfigMap/a: {metadata: {annotations: {${annotation}: ''}}, data: {x: '1', y: '2'}}
  - expect ConfigMap/a: {metadata: {annotations: {${annotation}: '2'}}}
`,
  });
  const imports = `import { ${type}Reconciler } from '../${name}/${name}.reconciler.ts';\n`;
  const factory = `({ informers }) => new ${type}Reconciler(informers)`;
  addEntry(tree, `${manager}/leading/controllers.ts`, 'controllers', [controller, factory], imports);
  addEntry(tree, `${manager}/leading/controller-accounts.ts`, 'controllerAccounts', [controller, `'${controller}'`]);
  const roles = 'apps/apiserver/src/authorization/rbac/default-controller-roles.ts';
  addEntry(tree, roles, 'controllerRoles', [controller, "[['patch', 'core', 'configmaps']]"]);
  const scenario = `{
    given: (api) => api.create(ConfigMap, { metadata: { ...key, annotations: { '${annotation}': '' } }, data: { x: '1' } }),
    outcome: async (api) => [(await api.get(ConfigMap, key))?.metadata.annotations, { '${annotation}': '1' }],
  }`;
  addEntry(tree, 'test/controllers/controller-scenarios.ts', 'scenarios', [controller, scenario]);
  return runCommands(tree, ['npm run format', 'npm run build', 'npm run rights']);
}
