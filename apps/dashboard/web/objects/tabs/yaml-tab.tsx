import type { ObjectRef } from '@orrery/history';
import { useMemo, useState } from 'preact/hooks';
import type { FieldWriter } from '../../../src/objects/protocol.ts';
import { hasHistory } from '../../connection/index.ts';
import { toast } from '../../design/index.ts';
import { whyHref } from '../../navigation/index.ts';
import type { TabProps } from '../object-tabs.ts';
import { type YamlLine, yamlLines, yamlText } from '../yaml-lines.ts';

const pageLines = 1500;
const writerColours = 4;

export function YamlTab({ target, object, state }: TabProps) {
  const lines = useMemo(() => yamlLines(object), [object.metadata.resourceVersion, object.metadata.uid]);
  const [limit, setLimit] = useState(pageLines);
  const managers = [...new Set(object.metadata.managedFields?.map(({ manager }) => manager))];
  const copy = () =>
    navigator.clipboard.writeText(yamlText(object)).then(
      () => toast('Copied the YAML.'),
      () => toast('The browser denied access to the clipboard.', 'bad'),
    );
  let previous: FieldWriter | undefined;
  return (
    <>
      <div class="row">
        <span class="muted spacer">
          Beside each field is its last writer.{hasHistory.value && ' Select it to see why the field has its value.'}
          {state.kind.id === 'secrets' && ' Values are masked.'}
        </span>
        {isSecureContext && (
          <button type="button" class="button" onClick={copy}>
            Copy
          </button>
        )}
      </div>
      {/* biome-ignore lint/a11y/noNoninteractiveTabindex: it scrolls */}
      <section class="card mono objects-yaml" aria-label="YAML" tabIndex={0}>
        {lines.slice(0, limit).map((line, index) => {
          const [writer] = line.writers;
          const isRepeated = writer === undefined || writer === previous;
          previous = writer;
          const colour = writer ? `writer-${managers.indexOf(writer.manager) % writerColours}` : '';
          return (
            <div key={index} class={`objects-line ${colour}`}>
              <span class={isRepeated ? 'objects-writer repeated' : 'objects-writer'}>
                {line.path !== undefined && line.value !== '' && <Writer target={target} line={line} />}
              </span>
              <code>
                {line.lead}
                <span class="key">{line.key}</span>
                {line.key !== '' && line.value !== '' && ' '}
                <span class={line.type}>{line.value || (line.key === '' ? ' ' : '')}</span>
              </code>
            </div>
          );
        })}
        {lines.length > limit && (
          <button type="button" class="button" onClick={() => setLimit(limit + pageLines)}>
            Show more of {lines.length.toLocaleString('en')} lines
          </button>
        )}
      </section>
    </>
  );
}

function Writer({ target, line: { path, writers } }: { readonly target: ObjectRef; readonly line: YamlLine }) {
  const name = writers[0]?.manager;
  const title = writers.map(({ manager, operation, time }) => `${manager}: ${operation} ${time ?? ''}`).join('\n');
  if (!hasHistory.value) return <span title={title}>{name}</span>;
  return (
    <a
      href={whyHref(target, { field: path })}
      title={title}
      aria-label={name ? `${name} wrote ${path}. Why?` : `Why? ${path}`}
    >
      {name ?? 'Why?'}
    </a>
  );
}
