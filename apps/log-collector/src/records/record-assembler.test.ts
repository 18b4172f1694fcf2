import { describe, expect, it } from '@jest/globals';
import { SeededRandom } from '@orrery/runtime';
import { parseContainerLine, parseServiceLine } from './line-formats.ts';
import { type LogRecord, type LogSource, nanosOf } from './log-record.ts';
import { messageLengthMax, RecordAssembler } from './record-assembler.ts';

const time = '2026-01-02T03:04:05.123456789Z';
const now = '1970-01-01T00:00:00.000000Z';
const cri = (text: string, stream = 'stdout', tag = 'F') => `${time} ${stream} ${tag} ${text}`;

function recordsOf(lines: readonly string[], multiline = true, parse = parseContainerLine): LogRecord[] {
  const assembler = new RecordAssembler({ multiline, sourceOf: (service) => ({ service }) as LogSource });
  for (const [at, line] of lines.entries()) assembler.add(parse(line), `f-${at}`, 0);
  assembler.expire(Infinity);
  return assembler.take();
}

const messagesOf = (lines: readonly string[], multiline = true) =>
  recordsOf(lines, multiline).map(({ message }) => message);

describe('line formats', () => {
  it.each([
    [cri('a  b ', 'stderr'), { time, stream: 'stderr', message: 'a  b ' }],
    [`${time} stdout F`, { message: '' }],
    [cri('tty\r'), { message: 'tty' }],
    ['2026-01-01T01:30:00.5+02:00 stdout F local', { time: '2025-12-31T23:30:00.5Z' }],
    [JSON.stringify({ log: 'docker\n', stream: 'stderr', time }), { time, stream: 'stderr', message: 'docker' }],
    [cri('{"a":{"b":1}}'), { fields: { a: { b: 1 } } }],
    [cri('{not json}'), { fields: undefined }],
    ['no format', { time: now, message: 'no format' }],
    ['2026-13-40T00:00:00Z stdout F x', { time: now }],
  ])('reads %j', (line, record) => {
    expect(recordsOf([line])).toEqual([expect.objectContaining(record)]);
  });

  it('takes time and instance from the line of a service', () => {
    const [json, plain] = recordsOf([JSON.stringify({ time, unit: 'dns-1' }), 'crash'], true, parseServiceLine);
    expect([json?.time, json?.source.service, plain?.time, plain?.source.service]).toEqual([
      time,
      'dns-1',
      now,
      undefined,
    ]);
  });

  it('gives lines with one timestamp increasing times', () => {
    expect(recordsOf([cri('a'), cri('a')]).map(nanosOf)).toEqual([1767323045123456789n, 1767323045123456790n]);
  });

  it('accounts for every line of random input', () => {
    const random = new SeededRandom(1);
    const words = [
      time,
      ' ',
      'stdout',
      ' stderr ',
      'P',
      'F',
      '{',
      '}',
      '"log":',
      '"',
      '\tat x',
      'panic: ',
      '\r',
      'é',
      cri(''),
      cri('', 'stderr', 'P'),
    ];
    const line = () => Array.from({ length: random.integer(7) }, () => words[random.integer(words.length)]).join('');
    const records = recordsOf(Array.from({ length: 20_000 }, line));
    expect(records.reduce((sum, { id }) => sum + Number(id.split('-')[2] ?? 1), 0)).toBe(20_000);
    expect(records.every((record) => nanosOf(record) >= 0n)).toBe(true);
  });
});

describe('partial lines', () => {
  it('are joined for each stream, before JSON is parsed', () => {
    const records = recordsOf([cri('{"a":', 'stdout', 'P'), cri('between', 'stderr'), cri('1}')]);
    expect(records).toMatchObject([{ fields: { a: 1 }, id: 'f-0-2' }, { message: 'between' }]);
  });

  it("are joined in Docker's format", () => {
    expect(messagesOf(['a', 'b\n'].map((log) => JSON.stringify({ log, stream: 'stdout', time })))).toEqual(['ab']);
  });

  it('make several records beyond the limit', () => {
    const piece = cri('x'.repeat(messageLengthMax / 4), 'stdout', 'P');
    expect(messagesOf(Array(5).fill(piece)).map(({ length }) => length / messageLengthMax)).toEqual([1, 0.25]);
  });
});

describe('stack traces', () => {
  const traces = {
    Java: 'java.lang.Error: a\n\tat a.B.c(B.java:1)\nCaused by: java.io.IOException\n\t... 3 more',
    Node: 'Error: a\n    at f (/a.js:1:1)\n    at /b.js:2:2',
    Python: 'Traceback (most recent call last):\n  File "a.py", line 1, in <module>\n    f()\nKeyError: 1',
    Go: 'panic: a\n\ngoroutine 1 [running]:\nmain.(*T).f(0x1, {0x2, 0x3})\n\t/a.go:5 +0x1d\nmain.main()\n\t/a.go:9\nexit status 2',
  };

  it.each(Object.entries(traces))('of %s are one record', (_, trace) => {
    const lines = ['before', ...trace.split('\n'), 'after'].map((text) => cri(text));
    expect(messagesOf(lines)).toEqual(['before', trace, 'after']);
    expect(messagesOf(lines, false)).toHaveLength(lines.length);
  });

  it('are not waited for while only the other stream has lines', () => {
    const assembler = new RecordAssembler({ multiline: true, sourceOf: () => ({}) as LogSource });
    assembler.add(parseContainerLine(cri('failed', 'stderr')), 'f-0', 0);
    assembler.add(parseContainerLine(cri('busy')), 'f-1', 900);
    assembler.expire(1_000);
    expect(assembler.take()).toMatchObject([{ message: 'failed' }]);
  });

  it('do not swallow other indented lines', () => {
    expect(messagesOf(['spec:', '  replicas: 1'].map((text) => cri(text)))).toHaveLength(2);
  });
});
