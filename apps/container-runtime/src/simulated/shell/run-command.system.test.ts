import { describe, expect, it } from '@jest/globals';
import * as fc from 'fast-check';
import { testShell } from './shell.fixture.ts';

const run = (script: string, role: 'server' | 'task' | 'client' = 'task') =>
  testShell().run(['sh', '-c', script], role);

describe('a script that is fully understood', () => {
  it.each([
    ['exit 3', 3, ''],
    ['cat /missing', 1, ''],
    ['cat /config/missing || exit 4', 4, ''],
    ['cat /data/missing', 1, ''],
    ['echo hello $WHO && false', 1, 'hello you\n'],
    ['set -e; echo a; false; echo b', 1, 'a\n'],
    ['set -e; false || echo a; ! true; if false; then :; fi; echo b', 0, 'a\nb\n'],
    ['set -u; echo $NOBODY; echo b', 2, ''],
    ['for i in 1 2 3; do echo $i; done', 0, '1\n2\n3\n'],
    ['for i in $(seq 2 3) {4..5}; do printf "%s," $i; done', 0, '2,3,4,5,'],
    ['for ((i=0; i<2; i++)); do echo $i; done', 0, '0\n1\n'],
    ['i=0; while [ $i -lt 5 ]; do i=$((i+1)); [ $i = 2 ] && continue; [ $i = 4 ] && break; echo $i; done', 0, '1\n3\n'],
    ['if [ "$WHO" = me ]; then exit 1; elif [[ $WHO == y* ]]; then exit 2; else exit 3; fi', 2, ''],
    ['case $POD in web-*) echo web;; x|db-*) echo db;; *) echo other;; esac', 0, 'db\n'],
    [`echo \${POD##*-} \${POD%-*} \${NONE:-default} \${WHO:+set} \${#WHO}`, 0, '12 db default set 3\n'],
    ['greet() { local WHO=$1; echo "$WHO"; return 5; }; greet me; echo $? $WHO', 0, 'me\n5 you\n'],
    ['x="a  b"; printf "[%s]" $x "$x" \'$x\' ""', 0, '[a][b][a  b][$x][]'],
    ["export A=1; B=2; C=3 sh -c 'echo $A-$B-$C'; echo $C", 0, '1--3\n\n'],
    ['(exit 3); echo $?; x=$(echo in; exit 2); echo $? $x', 0, '3\n2 in\n'],
    ['echo a | cat; set -o pipefail; false | true', 1, 'a\n'],
    ['echo a > /tmp/f; echo b >> /tmp/f; cat /tmp/f; rm /tmp/f; test -f /tmp/f', 1, 'a\nb\n'],
    ['cd /temp; mkdir -p d; touch d/f; ls d; [ -d /temp ] && cat <<END\n$WHO\nEND', 0, 'f\nyou\n'],
    ['echo a > /config/f', 1, ''],
    ['cat /missing 2>&1 >/dev/null', 1, "cat: can't open '/missing': No such file or directory\n"],
    ['date; date +%s; exit 1', 1, 'Sat Dec 26 09:23:20 UTC 2026\n1798277000\n'],
    ['trap "exit 0" TERM; echo [INFO] up; (exit 7) & wait $!', 7, '[INFO] up\n'],
    ['env A=b printenv A; exec false; echo no', 1, 'b\n'],
  ])('%s', async (script, outcome, stdout) => {
    for (const role of ['server', 'task'] as const) expect(await run(script, role)).toMatchObject({ outcome, stdout });
  });

  it.each([
    ['sleep infinity', 'forever'],
    ['tail -f /dev/null', 'forever'],
    ['while :; do :; done', 'forever'],
    ['while true; do sleep 5 & wait $!; done', 'waiting'],
    ['until [ -f /temp/go ]; do sleep 1; done', 'waiting'],
  ])('does not exit, also in a Job: %s', async (script, outcome) => {
    expect((await run(script)).outcome).toBe(outcome);
  });

  it('runs from a mounted file, with arguments and options', async () => {
    const shell = testShell();
    await shell.configure('lib.sh', 'fail() { exit $1; }');
    await shell.configure('run.sh', '#!/usr/bin/env bash\n. /config/lib.sh\necho "$@"\nfail $#');
    expect(await shell.run(['/config/run.sh', 'a', 'b'], 'task')).toMatchObject({ outcome: 2, stdout: 'a b\n' });
    expect(await shell.run(['bash', '-eu', '/config/run.sh', 'a'], 'server')).toMatchObject({ outcome: 1 });
    expect(await shell.run(['bash', '-o', 'errexit', '-xc', 'false; echo no'], 'task')).toMatchObject({ outcome: 1 });
  });

  it('cannot leave its volumes with ..', async () => {
    const shell = testShell();
    await shell.disk.writeFile('pod/other', Buffer.from('private'));
    await shell.run(['sh', '-c', 'echo x > /temp/../../../made'], 'task');
    expect(await shell.run(['cat', '/temp/../../other'], 'task')).toMatchObject({ outcome: 1, stdout: '' });
    expect(await shell.disk.list('')).toEqual(['pod']);
  });
});

describe('a script that is not fully understood', () => {
  it.each([
    'echo starting; exec till-server --port 80',
    'migrate && server',
    '/bin/bash /app/start.sh',
    '. /opt/vendor/lib.sh; start',
    'env MODE=a server',
    'server & wait',
    'test -f /opt/app/config || exit 1; exec server',
    'set -eu; echo $IMAGE_HOME; server',
    'if [ "$(ping-tool)" != PONG ]; then echo failed; exit 1; fi',
    'if grep -q broken /etc/hosts; then exit 1; fi',
    'status | grep -q up',
    'until pg_isready; do sleep 2; done',
    'while ! pg_isready; do sleep 2; done',
    'while lock-is-held; do sleep 2; done',
    'until [ "$(kubectl get job -o name)" ]; do sleep 2; done',
    'for i in $(seq 30); do ready && exit 0; sleep 2; done; exit 1',
    'until [ -S /data/agent.sock ]; do sleep 1; done',
    'test -d /proc/1',
    'generate > /tmp/out; cat /tmp/out',
    'read -r line < /etc/hosts; exit 1',
    'list=(a b); exit 1',
    'if then fi (',
    'f() { f; }; f',
    'x=a; while [ -n "$x" ]; do x=$x$x; done',
    'seq 1 1000000000',
  ])('counts as a healthy program, within a second: %s', async (script) => {
    for (const role of ['server', 'task'] as const) {
      const { outcome, stderr, slept } = await run(script, role);
      expect({ outcome, stderr }).toEqual({ outcome: 'healthy', stderr: '' });
      expect(slept).toBeLessThanOrEqual(1000);
    }
  });

  it('prints what it can, and repeats an endless loop', async () => {
    expect(await run('copy && echo copied')).toMatchObject({ outcome: 'healthy', stdout: 'copied\n' });
    expect(await run('while true; do report; echo sent; sleep 300; done')).toMatchObject({ stdout: 'sent\nsent\n' });
  });

  it('fails where it does so whatever its programs do, unless a server would have kept it running', async () => {
    expect((await run('backup; exit 3', 'task')).outcome).toBe(3);
    expect((await run('server; exit 3', 'server')).outcome).toBe('healthy');
    expect((await run('cp a b; exit 3', 'server')).outcome).toBe(3);
    expect((await run('exit 3; server', 'server')).outcome).toBe(3);
  });

  it('exits where it names only utilities', async () => {
    expect((await run('cp /a /b && chmod 600 /b', 'server')).outcome).toBe(0);
    expect((await testShell().run(['/app/cp'], 'server')).outcome).toBe('healthy');
    expect((await testShell().run(['constructor'], 'server')).outcome).toBe('healthy');
  });

  it('may have written the file that a probe looks for, but kubectl exec does not find it', async () => {
    const shell = testShell();
    expect((await shell.run(['cat', '/tmp/ready'], 'task')).outcome).toBe(1);
    await shell.run(['server'], 'server');
    expect((await shell.run(['cat', '/tmp/ready'], 'task')).outcome).toBe('healthy');
    expect((await shell.run(['cat', '/tmp/ready'], 'client')).outcome).toBe(1);
    expect((await shell.run(['test', '-x', '/opt/app/bin'], 'task')).outcome).toBe('healthy');
    expect((await shell.run(['test', '-f', '/opt/app/ready'], 'task')).outcome).toBe('healthy');
    expect((await shell.run(['cat', '/config/ready'], 'task')).outcome).toBe(1);
  });

  it('follows the responses that rules give', async () => {
    const responses = [
      { command: 'cli role', stdout: 'replica\n' },
      { command: 'cli * --force', stderr: 'refused\n', exitCode: 9 },
    ];
    const ruled = (script: string) => testShell({ responses }).run(['sh', '-c', script], 'task');
    expect(await ruled('echo "is $(/opt/bin/cli role -v)"')).toMatchObject({ stdout: 'is replica\n' });
    expect(await ruled('prepare && cli join --force')).toMatchObject({ outcome: 9, stderr: 'refused\n' });
    expect(await ruled('cli roles')).toMatchObject({ outcome: 'healthy', stdout: '' });
  });
});

it('ends or sleeps on any script, and never throws', async () => {
  const words =
    String.raw`if then else fi while until for in do done case esac ;; ; && || | & ! ( ) { } [ ] [[ ]] (( )) $( $(( > >> < << <<< 2>&1
    " ' \ # * = == x x=1 $x ${'$'}{x:-a} ${'$'}{x##*} $@ $? f f() break continue return exit exec eval . sh -c set -e shift wait local export echo printf cat
    ls rm touch mkdir cd test seq sleep date env curl wget nc nslookup tool 0 1 -1 -f / /tmp /tmp/f /temp /temp/f /config ..`.split(
      /\s+/,
    );
  const script = fc.array(fc.constantFrom(...words, '\n', ';'), { maxLength: 14 }).map((parts) => parts.join(' '));
  await fc.assert(
    fc.property(script, async (text) => {
      expect(`${(await run(text)).outcome}`).toMatch(/^(\d+|healthy|forever|waiting)$/);
    }),
    { seed: 28, numRuns: 3000 },
  );
});
