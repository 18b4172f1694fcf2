import { readFileSync } from 'node:fs';
import { SourceMap } from 'node:module';
import { join } from 'node:path';
import { productBundle, productFolder } from './product-folder.ts';

/** Read when a test fails: it takes a second, and more memory than the product. */
let map: SourceMap | undefined;

/** A stack trace that names our sources instead of places in the bundle. */
export function withSources(stack: string): string {
  const [head = '', ...frames] = stack.split(`${productBundle}:`);
  return head + frames.map((frame) => frame.replace(/^(\d+):(\d+)/, sourceOf)).join('');
}

function sourceOf(place: string, line: string, column: string): string {
  map ??= new SourceMap(JSON.parse(readFileSync(`${productBundle}.map`, 'utf8')));
  const origin = map.findOrigin(Number(line), Number(column));
  if (!('fileName' in origin)) return `${productBundle}:${place}`;
  return `${join(productFolder, origin.fileName)}:${origin.lineNumber}:${origin.columnNumber}`;
}
