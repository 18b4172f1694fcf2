import { describe, expect, it } from '@jest/globals';
import { parse } from 'yaml';
import { KubeconfigDocument } from './kubeconfig-document.ts';

const ours = 'clusters: [{ cluster: { server: here } }]\nusers: [{ user: { token: ours } }]';
const theirs = `clusters: null
users:
- name: zoë
  user: { token: "007", exec: { provideClusterInfo: true, env: null } }
contexts:
- name: "1"
current-context: "1"
`;

describe("somebody's kubeconfig", () => {
  it.each([
    ['UTF-8', Buffer.from(theirs)],
    ['UTF-8 from Windows', Buffer.from(`\uFEFF${theirs.replaceAll('\n', '\r\n')}`)],
    ['UTF-16 LE', Buffer.from(`\uFEFF${theirs}`, 'utf16le')],
    ['UTF-16 BE', Buffer.from(`\uFEFF${theirs}`, 'utf16le').swap16()],
    ['JSON', Buffer.from(JSON.stringify(parse(theirs), undefined, '\t'))],
  ])('in %s gains a context once, and loses nothing else with it', (_, bytes) => {
    const document = new KubeconfigDocument(bytes, 'config');
    document.add('dev', ours);
    document.add('dev', ours);
    expect(parse(document.toString())).toMatchObject({
      'current-context': 'dev',
      clusters: [{ name: 'dev', cluster: { server: 'here' } }],
    });
    document.remove('dev', '1');
    expect(parse(document.toString())).toEqual({ ...parse(theirs), clusters: [] });
  });

  it('keeps the context that its owner has chosen since', () => {
    const document = new KubeconfigDocument(Buffer.from(theirs), 'config');
    document.remove('dev', '');
    expect(document.currentContext).toBe('1');
  });

  it.each([
    ['neither UTF-8 nor UTF-16', Buffer.from(theirs, 'latin1')],
    ['"users" is not a list', Buffer.from('users: many')],
    ['not a mapping', Buffer.from('hello')],
    ['line 2', Buffer.from('a: 1\nb: c: d')],
  ])('is refused: %s', (reason, bytes) => {
    expect(() => new KubeconfigDocument(bytes, 'config')).toThrow(reason);
  });
});
