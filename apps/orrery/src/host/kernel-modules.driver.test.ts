import { mkdirSync, mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { dirname, join } from 'node:path';
import { afterAll, expect, it } from '@jest/globals';
import { iptablesModules } from './kernel-modules.driver.ts';

const root = mkdtempSync(join(tmpdir(), 'orrery-modules-'));
afterAll(() => rmSync(root, { recursive: true }));

function write(path: string, text = ''): void {
  mkdirSync(dirname(join(root, path)), { recursive: true });
  writeFileSync(join(root, path), text);
}

it('a module counts if it is built in, loaded or installed, and not if it is only listed', () => {
  write('lib/modules/6.12/modules.builtin', 'kernel/net/xt_mark.ko\n');
  write('lib/modules/6.12/modules.dep', 'net/xt_nat.ko.xz: net/xt_comment.ko.xz\nnet/nft_compat.ko.xz:\n');
  write('lib/modules/6.12/net/xt_nat.ko.xz');
  write('sys/module/br_netfilter/refcnt');
  expect(iptablesModules(root, '6.12')?.missing.join(' ')).toBe(
    'nft_compat xt_addrtype xt_comment xt_conntrack xt_MASQUERADE xt_multiport xt_statistic',
  );
});

it('nothing is known of a kernel without lists', () => {
  expect(iptablesModules(root, '6.1')).toBeUndefined();
});
