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
    ['ID=debian', 'kubernetes-client chromium-headless-shell'],
    ['ID=ubuntu\nID_LIKE=debian', 'chromium-browser'],
    ['ID=linuxmint\nID_LIKE="ubuntu debian"', 'chromium-browser'],
  ])('asks a host with %j for %s', (osRelease, names) => {
    writeFileSync(join(folder, 'os-release'), osRelease);
    const print = (file: string, value: string) => runWithSetupModule(file, `console.log(${value})`, folder, {}).stdout;
    const distribution = print('distribution.mjs', "setup.distribution('os-release')").trim();
    const all = print('debian-packages.mjs', `setup.packagesOf('${distribution}').map(({ name }) => name).join(' ')`);
    expect(all.match(/(runc|kubernetes|chromium)\S*/g)?.join(' ')).toBe(`runc ${names}`);
  });

  if (process.arch === 'x64')
    it("unpacks Ubuntu's kernel with its modules [needs dpkg]", () => {
      command(
        'apt-cache',
        `case $2 in
          linux-image-generic) printf '  Depends: %s\\n' linux-image-6 linux-modules-extra-6 linux-firmware;;
          linux-image-6) printf '  Depends: linux-modules-6\\n  Conflicts: linux-image-unsigned-6\\n';;
        esac`,
      );
      command('apt-get', 'case $1 in download) shift 2; /bin/rm calls; for name; do : >$name; done;; esac');
      command('dpkg-deb', '/bin/mkdir -p $3/$2');
      runWithSetupModule('unpacked-packages.mjs', "await setup.unpackKernel(process.cwd(), 'ubuntu')", folder, {
        PATH: folder,
      });
      expect(readdirSync(join(folder, 'node_modules/.cache/orrery/linux-image'))).toEqual([
        'linux-image-6',
        'linux-modules-6',
        'linux-modules-extra-6',
      ]);
    });

  it.each([
    ['keeps a package that was extracted completely', 0, ['kubernetes-client']],
    ['keeps nothing of a package whose extraction failed', 2, []],
  ])('%s [needs dpkg]', (_name, exitCode, kept) => {
    command('apt-get', 'case $1 in download) /bin/mv calls package.deb;; esac');
    command('dpkg-deb', `for last; do :; done; /bin/mkdir "$last"; exit ${exitCode}`);
    const script = 'await setup.unpackOldKubectl(process.cwd())';
    expect(runWithSetupModule('unpacked-packages.mjs', script, folder, { PATH: folder }).status).toBe(0);
    expect(readdirSync(join(folder, 'node_modules/.cache/orrery'))).toEqual(kept);
  });
});
