import type { GoApi } from './go-api.ts';
import { type ByVersion, mapped, mergeReleases, mergeType } from './merge-releases.ts';
import { compareResources, resourceFacts } from './resource-facts.ts';
import { typeFacts } from './type-facts.ts';
import { wireFacts } from './wire-facts.ts';

/** The contents of `libs/api/facts`, by file name. A resource or type is one line, so that a release's diff can be read. */
export function factFiles(apis: ByVersion<GoApi>): Record<'resources.json' | 'types.json' | 'wire.txt', string> {
  const resources = mapped(apis, resourceFacts);
  const typesByVersion = mapped(apis, (api, version) => typeFacts(api, [...(resources.get(version)?.keys() ?? [])]));
  const types = mergeReleases(typesByVersion, mergeType);
  const rows = [...mergeReleases(resources).values()].sort(compareResources);
  const lost = rows.find(({ version, until }) => until !== undefined && /^v\d+$/.test(version));
  if (lost) throw new Error(`the stable kind ${lost.kind} ends with ${lost.until}: see moves in go-api.ts`);
  const resourceLines = rows.map((fact) => JSON.stringify(fact));
  const typeLines = [...types].map(([name, fact]) => `"${name}": ${JSON.stringify(fact)}`);
  return {
    'resources.json': `[\n${resourceLines.join(',\n')}\n]\n`,
    'types.json': `{\n${typeLines.join(',\n')}\n}\n`,
    'wire.txt': wireFacts(
      [...apis].map(([version, { protos }]) => ({
        protos,
        typeNames: [...(typesByVersion.get(version)?.keys() ?? [])],
      })),
    ),
  };
}
