import { plain, plainLines } from '@orrery/runtime';
import { html } from './markup.ts';

export interface JunitCase {
  readonly name: string;
  readonly seconds?: number;
  /** Left out: it has passed. */
  readonly element?: 'failure' | 'error' | 'skipped' | undefined;
  readonly message?: string;
  readonly text?: string;
}

export function junitXml(suite: string, cases: readonly JunitCase[]): string {
  const count = (element: JunitCase['element']) => cases.filter((one) => one.element === element).length;
  const errors = count('error') > 0 ? html` errors="${count('error')}"` : html``;
  const xml = html`<testsuite name="${suite}" tests="${cases.length}" failures="${count('failure')}"${errors} skipped="${count('skipped')}">\n${cases.map((one) => xmlOf(suite, one))}\n</testsuite>`;
  return `<?xml version="1.0" encoding="UTF-8"?>\n<testsuites>\n${xml.text.replace(/[\ufffe\uffff]/g, '\ufffd')}\n</testsuites>\n`;
}

function xmlOf(suite: string, { name, seconds = 0, element, message = '', text = '' }: JunitCase) {
  const content = element ? html`<${element} message="${plain(message)}">${plainLines(text)}</${element}>` : html``;
  return html`<testcase classname="${suite}" name="${plain(name)}" time="${seconds.toFixed(3)}">${content}</testcase>`;
}
