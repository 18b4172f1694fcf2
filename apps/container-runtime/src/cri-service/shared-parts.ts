import { interned } from '@orrery/runtime';

type Fields = Readonly<Record<string, unknown>>;

/** Makes messages of one type small for keeping: the containers of one template differ in little more than their names. */
export class SharedParts<T> {
  private last: T | undefined;

  /** Equal to `message`, and shares all equal parts with the previous result. Neither may be changed. */
  of(message: T): T {
    this.last = shared(message, this.last) as T;
    return this.last;
  }
}

function shared(value: unknown, like: unknown): unknown {
  if (value === like) return like;
  if (typeof value === 'string') return interned(value);
  if (typeof value !== 'object' || value === null) return value;
  if (ArrayBuffer.isView(value)) {
    return ArrayBuffer.isView(like) && Buffer.compare(value as Uint8Array, like as Uint8Array) === 0 ? like : value;
  }
  if (!Array.isArray(value)) return sharedFields(value as Fields, like);
  const others: readonly unknown[] = Array.isArray(like) ? like : [];
  const items = value.map((item, at) => shared(item, others[at]));
  const isSame = others === like && items.length === others.length && items.every((item, at) => item === others[at]);
  return isSame ? like : items;
}

function sharedFields(fields: Fields, like: unknown): unknown {
  const isRecord = typeof like === 'object' && like !== null && !Array.isArray(like) && !ArrayBuffer.isView(like);
  const others = isRecord ? (like as Fields) : {};
  const [names, otherNames] = [Object.keys(fields), Object.keys(others)];
  const copy: Record<string, unknown> = { ...fields };
  let isSame = others === like && names.length === otherNames.length;
  names.forEach((name, at) => {
    const part = shared(fields[name], others[name]);
    copy[name] = part;
    isSame &&= name === otherNames[at] && part === others[name];
  });
  return isSame ? like : copy;
}
