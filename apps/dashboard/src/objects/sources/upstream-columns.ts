import { ageOf, type CustomResourceDefinition, humanDuration, type ResourceInfo, renderTable } from '@orrery/api';
import { definedResources, storedResource } from '@orrery/custom-resource';
import type { Kind } from '../protocol.ts';
import type { Columns } from '../rows/row.ts';

export { ageOf, humanDuration };

export function columnsOf(kind: Kind, definition: CustomResourceDefinition | undefined): Columns {
  const defined =
    definition &&
    (definedResources(definition).find(({ version }) => version === kind.version) ?? storedResource(definition));
  // A built-in printer is found by group and kind alone.
  const info = defined ?? ({ group: kind.group, kind: kind.kind } as ResourceInfo);
  const { columnDefinitions } = renderTable(info, [], { nowMs: 0, includeObject: 'None' });
  return {
    columns: columnDefinitions.map(({ name, description, priority }) => ({ name, description, wide: priority > 0 })),
    cells: (object, nowMs) => renderTable(info, [object], { nowMs, includeObject: 'None' }).rows[0]?.cells ?? [],
    duration: humanDuration,
  };
}
