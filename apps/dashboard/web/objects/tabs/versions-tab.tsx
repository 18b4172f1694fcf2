import { lastRevision, useCall } from '../../connection/index.ts';
import { Badge, Empty, Loaded, timeText } from '../../design/index.ts';
import { moment, objectHref, whyHref } from '../../navigation/index.ts';
import { ChangedFields } from '../changed-fields.tsx';
import type { TabProps } from '../object-tabs.ts';

const types = {
  ADDED: { title: 'Created', tone: 'ok' },
  MODIFIED: { title: 'Changed', tone: 'info' },
  DELETED: { title: 'Deleted', tone: 'bad' },
} as const;

export function VersionsTab({ target, object }: TabProps) {
  // The recorder may be behind the watch.
  const recorded = Math.min(Number(object.metadata.resourceVersion), lastRevision.value ?? 0);
  return (
    <Loaded remote={useCall('objects.versions', { ...target, at: moment.value }, recorded)}>
      {({ versions, more }) =>
        versions.length === 0 ? (
          <Empty title="No recorded versions">This object was last written before the recording begins.</Empty>
        ) : (
          <ol class="card objects-versions">
            {versions.map(({ revision, type, timeMs, writer, fields, fieldCount }) => (
              <li key={revision}>
                <div class="row">
                  <Badge tone={types[type].tone}>{types[type].title}</Badge>
                  <a class="number" href={objectHref(target, { at: revision, tab: 'yaml' })}>
                    Revision {revision}
                  </a>
                  <span class="muted number">{timeText(timeMs)}</span>
                  <span class="spacer truncate">{writer}</span>
                  <a href={whyHref(target, { at: revision })} aria-label={`Why revision ${revision}`}>
                    Why
                  </a>
                </div>
                {fields.length > 0 && <ChangedFields fields={fields} />}
                {fieldCount > fields.length && <p class="muted">and {fieldCount - fields.length} more fields</p>}
              </li>
            ))}
            {more && (
              <li>
                <a href={objectHref(target, { at: (versions.at(-1)?.revision ?? 1) - 1, tab: 'versions' })}>
                  Go back to older versions
                </a>
              </li>
            )}
          </ol>
        )
      }
    </Loaded>
  );
}
