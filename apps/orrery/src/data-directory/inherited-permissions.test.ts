/** @needs linux, setfattr, getfattr, perl */
import { execFileSync } from 'node:child_process';
import { mkdirSync, mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterEach, beforeEach, expect, it } from '@jest/globals';
import { systemProcesses } from '@orrery/runtime';
import { defaultAcl } from './default-acl.fixture.ts';
import { dropInheritedPermissions } from './inherited-permissions.driver.ts';

let home: string;
const shell = (script: string) => execFileSync('/bin/sh', ['-ec', script], { cwd: home, encoding: 'utf8' }).trim();
const withAcls = () => shell("getfattr -RPh -m posix_acl . | sed -n 's/^# file: //p' | sort").split('\n');
const inherit = `setfattr -n system.posix_acl_default -v ${defaultAcl} .`;

/** On a host that has only these programs. */
const drop = (...programs: string[]) =>
  dropInheritedPermissions(join(home, 'data'), systemProcesses, (name) => programs.includes(name));

beforeEach(() => {
  home = mkdtempSync(join(tmpdir(), 'orrery-acl-'));
});
afterEach(() => rmSync(home, { recursive: true }));

it.each(['setfattr', 'perl'])(
  "%s frees an existing directory of ACLs, and keeps modes and the user's files",
  async (program) => {
    shell(`${inherit}; mkdir -p data/nodes/volume own; ln -s ../own data/link; chmod 2770 data/nodes/volume`);
    expect(await drop(program)).toBeUndefined();
    expect(withAcls()).toEqual(['.', 'own']);
    expect(shell('umask 022; cd data/nodes/volume; touch new; echo $(stat -c %a . new)')).toBe('2770 644');
  },
);

it('keeps the ACLs that pods have set in a directory that has inherited none', async () => {
  shell(`mkdir -p data/nodes/volume; cd data/nodes/volume; ${inherit}`);
  expect(await drop('setfattr')).toBeUndefined();
  expect(withAcls()).toEqual(['data/nodes/volume']);
});

it('names the package where no program can remove an ACL', async () => {
  shell(inherit);
  mkdirSync(join(home, 'data'));
  expect(await drop()).toMatch(/has a default ACL: .* attr$/);
});

it("clears an inherited setgid bit, and keeps that of a volume's fsGroup", async () => {
  shell('umask 022; chmod g+s .; mkdir -p data/nodes/pods/volume; chmod g-s data/nodes/pods');
  await drop();
  expect(shell('cd data; echo $(stat -c %a . nodes nodes/pods/volume)')).toBe('755 755 2755');
});
