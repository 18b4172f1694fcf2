import { expect, it } from '@jest/globals';
import { readVerdicts, withReport, writeVerdicts } from './upstream-verdicts.ts';

const testcase = (name: string, status: string) =>
  `<testcase name="${name}" classname="Kubernetes e2e suite" status="${status}" time="1.5"></testcase>`;

it('takes the verdicts of a report over what was known, and keeps the reason of what still fails', () => {
  const known = readVerdicts(
    '[sig-a] "quoted" & < two\tfails\tno driver\n[sig-a] mended\tfails\tno names\n[sig-a] other\tpasses\n',
  );
  const report = [
    testcase('[It] [sig-a] &#34;quoted&#34; &amp; &lt; two [Conformance]', 'failed'),
    testcase('[It] [sig-a] mended [Conformance]', 'passed'),
    testcase('[It] [sig-a] other [Conformance]', 'skipped'),
    testcase('[It] [sig-a] other [Conformance]', 'interrupted'),
    testcase('[It] [sig-a] not asked for', 'passed'),
  ].join('\n');
  expect(writeVerdicts(withReport(known, report))).toBe(
    '[sig-a] "quoted" & < two\tfails\tno driver\n[sig-a] mended\tpasses\n[sig-a] other\tpasses\n',
  );
});
