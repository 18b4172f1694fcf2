import { plain } from '@orrery/runtime';
import type { FieldChange } from '../field-changes.ts';
import type { Change } from '../history.ts';

type Style = 'bold' | 'dim' | 'red' | 'green' | 'yellow' | 'cyan';

/** Styles a text where the output has colours. */
export type Paint = (style: Style | undefined, text: string) => string;

export const unpainted: Paint = (_, text) => text;

export const changeStyles: Readonly<Record<Change['type'], Style>> = {
  ADDED: 'green',
  MODIFIED: 'yellow',
  DELETED: 'red',
};

const valueLengthMax = 72;

/** `spec.replicas: 1 → 3`, on one line and without control characters. Long values are shortened. */
export function fieldText({ path, before, after }: FieldChange, paint: Paint): string {
  const [was, is] = [JSON.stringify(before) ?? '(none)', JSON.stringify(after) ?? '(none)'];
  const from = cutOffStart(was, is);
  const shown = (text: string, value: unknown, style: Style) =>
    paint(value === undefined ? 'dim' : style, plain(shortened(text, from)));
  return `${plain(path)}: ${shown(was, before, 'red')} → ${shown(is, after, 'green')}`;
}

/** Two long values are shown from shortly before their first difference. */
function cutOffStart(one: string, other: string): number {
  let same = 0;
  while (same < one.length && one[same] === other[same]) same += 1;
  const isHidden = Math.max(one.length, other.length) > valueLengthMax && same > valueLengthMax / 2;
  return isHidden && one !== other ? same - valueLengthMax / 4 : 0;
}

function shortened(text: string, from: number): string {
  const part = text.slice(from, from + valueLengthMax).toWellFormed();
  return `${from > 0 ? '…' : ''}${part}${from + valueLengthMax < text.length ? '…' : ''}`;
}
