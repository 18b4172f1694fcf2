import type { ChangedField } from '../../src/objects/protocol.ts';

export function ChangedFields({ fields }: { readonly fields: readonly ChangedField[] }) {
  return (
    <ul class="mono objects-fields">
      {fields.map(({ path, before, after }) => (
        <li key={path}>
          <span>{path}</span>
          {before !== undefined && <del>{valueText(before)}</del>}
          {before !== undefined && after !== undefined && <span class="muted">→</span>}
          {after !== undefined && <ins>{valueText(after)}</ins>}
        </li>
      ))}
    </ul>
  );
}

function valueText(value: unknown): string {
  if (value === btoa('(masked)')) return '(masked)';
  return typeof value === 'string' && value !== '' ? value : JSON.stringify(value);
}
