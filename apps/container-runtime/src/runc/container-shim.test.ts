/** @needs linux, mkfifo */
import { execFileSync } from 'node:child_process';
import { mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { expect, it } from '@jest/globals';
import { shimScript } from './container-shim.ts';

/** As crun, it gives its own output to the container. */
const runtime = '#!/bin/sh\necho one; echo two >/dev/stdout; echo three; echo four >&2; echo five >/dev/stderr; exit 3';

it.each([false, true])('keeps the output of a container that reopens it (stdin: %s)', (stdin) => {
  const cwd = mkdtempSync(join(tmpdir(), 'orrery-shim-'));
  try {
    writeFileSync(join(cwd, 'runtime'), runtime, { mode: 0o755 });
    if (stdin) execFileSync('mkfifo', ['stdin'], { cwd });
    const script = shimScript({ tty: false, stdin, keep: false, needsPipes: true });
    execFileSync('/bin/sh', ['-c', script, 'shim', './runtime', 'state', 'id'], { cwd, stdio: 'ignore' });
    const written = ['stdout', 'stderr', 'exit'].map((name) => readFileSync(join(cwd, name), 'utf8'));
    expect(written).toEqual(['one\ntwo\nthree\n', 'four\nfive\n', '3\n']);
  } finally {
    rmSync(cwd, { recursive: true });
  }
});
