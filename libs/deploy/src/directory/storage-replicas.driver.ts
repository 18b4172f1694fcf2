import { readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { parseDocument } from 'yaml';
import { type State, writeState } from './deployment-state.driver.ts';

/** So that the next `kubectl apply` or `helm upgrade` does not stop voters. Images and settings stay as they are. */
export async function recordStorageReplicas(folder: string, state: State, count: number): Promise<void> {
  const set = (file: string, path: readonly string[], value: unknown) => {
    const document = parseDocument(readFileSync(join(folder, file), 'utf8'));
    document.setIn(path, value);
    writeFileSync(join(folder, file), document.toString({ lineWidth: 0 }));
  };
  await writeState(folder, { ...state, storageReplicas: count });
  for (const file of ['kustomization.yaml', 'storage/kustomization.yaml'])
    set(file, ['replicas'], [{ name: 'storage', count }]);
  set('values.yaml', ['components', 'storage', 'replicas'], count);
}
