import { mkdtempSync, readdirSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterEach, beforeEach, describe, expect, it } from '@jest/globals';
import { runWithSetupModule } from './setup.fixture.ts';

describe('installing Debian packages', () => {
  let folder: string;
  /** Puts a stand-in for a system's command on `PATH`, which logs its calls. */
  const command = (name: string, body = '') =>
    writeFileSync(join(folder, name), `#!/bin/sh\necho "\${SYSTEMD_OFFLINE:+offline }${name} $*" >>calls\n${body}`, {
      mode: 0o755,
    });
  const call = (name: string, entries: object[]) =>
    runWithSetupModule(
      'apt.mjs',
      `console.log(JSON.stringify(await setup.${name}(${JSON.stringify(entries)})))`,
      folder,
      { PATH: folder },
    );
  const calls = () =>
    readFileSync(join(folder, 'calls'), 'utf8').replaceAll(' -y -qq --no-install-recommends', '').trim().split('\n');

  beforeEach(() => {
    folder = mkdtempSync(join(tmpdir(), 'orrery-apt-'));
  });
  afterEach(() => rmSync(folder, { recursive: true }));

  it('continues after a failed update and an unknown package', () => {
    command('apt-get', 'case "$*" in update*|*unknown*) exit 100;; esac');
    const { status, stderr } = call('installDebianPackages', [{ name: 'unknown' }, { name: 'runc' }]);
    expect(calls()).toEqual([
      'apt-get update -qq',
      'apt-get install unknown runc',
      'apt-get install unknown',
      'apt-get install runc',
    ]);
    expect(stderr).toContain('continuing without unknown');
    expect(status).toBe(0);
  });

  it("neither starts nor enables a package's service", () => {
    command('apt-get');
    command('systemctl');
    call('installDebianPackages', [{ name: 'etcd-server', service: 'etcd' }, { name: 'runc' }]);
    expect(calls().slice(1)).toEqual(['offline apt-get install etcd-server runc', 'systemctl --quiet disable etcd']);
  });

  it('finds a package by its binary, by any of its paths, or in dpkg', () => {
    command('busybox');
    command(
      'dpkg-query',
      'case "$*" in *" busybox") echo "Status: install ok installed";; *) echo "Status: deinstall ok config-files";; esac',
    );
    const missing = [
      { name: 'busybox-static' },
      { name: 'a', program: 'no-such-binary' },
      { name: 'b', paths: ['/none'] },
    ];
    const present = [{ name: 'busybox' }, { name: 'c', program: 'busybox' }, { name: 'd', paths: ['/none', folder] }];
    expect(JSON.parse(call('missingPackages', [...present, ...missing]).stdout)).toEqual(missing);
  });

  it.each([
    ['keeps a package that was extracted completely', 0, ['kubernetes-client']],
    ['keeps nothing of a package whose extraction failed', 2, []],
  ])('%s [needs dpkg]', (_name, exitCode, kept) => {
    command('apt-get');
    command('dpkg-deb', `for last; do :; done; /bin/mkdir "$last"; exit ${exitCode}`);
    const script = 'await setup.unpackOldKubectl(process.cwd())';
    expect(runWithSetupModule('unpacked-packages.mjs', script, folder, { PATH: folder }).status).toBe(0);
    expect(readdirSync(join(folder, 'node_modules/.cache/orrery'))).toEqual(kept);
  });
});
