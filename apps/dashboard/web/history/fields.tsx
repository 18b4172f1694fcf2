import type { ObjectRef } from '@orrery/history';
import { useState } from 'preact/hooks';
import type { FieldList } from '../../src/history/writes.ts';
import { useCall } from '../connection/index.ts';
import { countText } from '../design/index.ts';
import { whyHref } from '../navigation/index.ts';

interface FieldsProps {
  readonly of: ObjectRef & FieldList;
  /** The revisions that are compared. Default for `from`: the one before `at`. */
  readonly at: number;
  readonly from?: number;
  readonly max?: number;
}

/** Each path leads to the cause of that field. What is left out is loaded on request. */
export function Fields({ of, at, from = at - 1, max }: FieldsProps) {
  const [isOpen, setOpen] = useState(false);
  const { group, resource, namespace, name } = of;
  const whole = useCall('history.fields', isOpen ? { group, resource, namespace, name, from, to: at } : undefined);
  const first = of.fields.slice(0, max);
  const omitted = of.fieldsOmitted + of.fields.length - first.length;
  if (first.length === 0) return null;
  return (
    <ul class={isOpen ? 'fields mono is-open' : 'fields mono'}>
      {(whole.data?.fields ?? first).map(({ path, before, after }) => (
        <li key={path}>
          <a href={whyHref(of, { field: path, at: Math.max(from, at) })}>{path}</a>{' '}
          {before !== undefined && <del>{before}</del>}
          {before !== undefined && after !== undefined && ' → '}
          {after !== undefined && <ins>{after}</ins>}
        </li>
      ))}
      {whole.problem && <li>{whole.problem.message}</li>}
      {whole.data && whole.data.fieldsOmitted > 0 && <li>orrery diff lists {whole.data.fieldsOmitted} more.</li>}
      {(omitted > 0 || first.some(({ isShortened }) => isShortened)) && (
        <li>
          <button type="button" class="link-button" aria-expanded={isOpen} onClick={() => setOpen(!isOpen)}>
            {isOpen ? 'show less' : omitted > 0 ? `and ${countText(omitted, 'more field')}` : 'show whole values'}
          </button>
        </li>
      )}
    </ul>
  );
}
