/** Identifies an object in both the graph and the diagnosis. `kind` is the kind's name, such as `Pod`. */
export function nodeKey(id: Readonly<Record<'group' | 'kind' | 'namespace' | 'name', string>>): string {
  return [id.group, id.kind, id.namespace, id.name].join('/');
}
