import { describe, expect, it } from '@jest/globals';
import { checkSpaces, readYaml, readYamlBody, readYamlDocuments } from './read-yaml.ts';

describe('pasted YAML', () => {
  it.each([
    ['```yaml\na: b\n```\n', 'line 1 is a Markdown code fence'],
    ['// ours\n{\n"a": "b"\n}\n', 'line 1 has a comment as in JavaScript'],
    ['{\n  "a": "b" // ours\n}\n', 'line 2 has a comment as in JavaScript'],
    ['a: b\r\n```\r\n', 'line 2 is a Markdown code fence'],
    ['Apply this\n\n~~~\na: b\n~~~\n', 'line 3 is a Markdown code fence'],
    ['a: b\nc:\u00A0d\ne: f\n', 'line 2 has a no-break space (U+00A0)'],
    ['a: |\n  ```\nb:\n- c:\u202Fd\n  e: f\n', 'line 4 has a no-break space (U+202F)'],
  ])('%j is rejected with its cause, except in a request', (text, cause) => {
    expect(() => readYaml(text)).toThrow(cause);
    expect(() => readYamlDocuments(text)).toThrow(cause);
    expect(() => readYamlBody(Buffer.from(text))).toThrow(/^yaml: line \d: /);
  });

  it.each(['a:\n\u00A0\u00A0b: c\n', 'a:\n  b:\u00A0c\n', 'a:\n  -\u00A0b\n'])(
    '%j is valid, but fails the check of spaces',
    (text) => {
      expect(() => readYaml(text)).not.toThrow();
      expect(() => checkSpaces(text)).toThrow('line 2 has a no-break space');
    },
  );

  it('may have fences and no-break spaces in values and comments', () => {
    const text = 'a: |\n  ```\n  \u00A0b:\u00A0c\nd: Note:\u00A0e\n"\u00A0f": g\n#\u00A0h\n';
    expect(() => checkSpaces(text)).not.toThrow();
    expect(() => readYaml(`${text}i: [`)).toThrow('yaml: line 7: ');
  });
});
