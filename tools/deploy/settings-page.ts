import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { services } from '@orrery/cluster';
import { SettingsTypes } from './settings-types.ts';

const root = join(import.meta.dirname, '../..');
const marker = '<!-- `npm run manifests` writes the rest from the types of the settings. -->\n';
/** Deeper fields are those of upstream's configuration files, which other pages describe. */
const depthMax = 2;
/** Objects that only code can give. */
const liveTypes = ['Cloud', 'LocalEtcd', 'LocalPodAccess', 'LocalWebhooks', 'PacketFilter', 'RequestInterceptor'];

export const settingsPagePath = join(root, 'docs/reference/settings.md');

/** docs/reference/settings.md: its written beginning, and a table of the fields of each service. */
export function settingsPage(): string {
  const [beginning] = readFileSync(settingsPagePath, 'utf8').split(marker);
  const shared = ['service/src', 'certificates/src', 'api/src/release'].map((path) => join(root, 'libs', path));
  const tables = Object.keys(services).map((name) => {
    const types = new SettingsTypes(join(root, 'apps', name, 'src'), ...shared);
    return section(name, rowsOf(types, types.ofService, ['settings']));
  });
  const common = section('All services', rowsOf(new SettingsTypes(...shared), 'ServiceFile', []));
  return [beginning + marker, common, ...tables].join('\n');
}

function section(title: string, rows: readonly string[]): string {
  if (rows.length === 0) return `## ${title}\n\nIt has no settings.\n`;
  return `## ${title}\n\n| field | type | description |\n|---|---|---|\n${rows.join('')}`;
}

function rowsOf(types: SettingsTypes, type: string, above: readonly string[]): string[] {
  return types.fieldsOf(type).flatMap(({ name, isOptional, type, about }) => {
    if (liveTypes.includes(type)) return [];
    const path = [...above, name];
    const kind =
      types.fieldsOf(type).length > 0
        ? 'object'
        : wordsFor(type.replace(/^\w+/, (word) => types.aliased(word) ?? word));
    const cells = [`\`${path.join('.')}\``, isOptional ? kind : `${kind}, required`, about];
    const row = `| ${cells.map((cell) => cell.replaceAll('|', '\\|')).join(' | ')} |\n`;
    return [row, ...(path.length <= depthMax ? rowsOf(types, type, path) : [])];
  });
}

function wordsFor(type: string): string {
  const plain = type.replace(/ \| undefined$/, '');
  if (plain.endsWith('[]')) return 'array';
  if (plain.startsWith("'")) return plain.replaceAll("'", '`').replaceAll(' | ', ' or ');
  if (/^(Readonly<Record|Pick<|Partial<|Settings$)/.test(plain)) return 'object';
  return { string: 'string', number: 'number', Milliseconds: 'number', boolean: 'boolean' }[plain] ?? `\`${plain}\``;
}
