import { chmodSync, chownSync, existsSync, mkdirSync, mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { type AddressInfo, createServer, type Server } from 'node:net';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterEach, beforeEach, describe, expect, it } from '@jest/globals';
import { freePort } from '@orrery/testing';
import { type Outcome, repository, run, succeeded } from '../../support/orrery-command.ts';

const command = join(repository, 'apps/orrery/bin/orrery.js');
const doctor = 'orrery doctor shows what this host can run and what is missing\n';
const nobody = 65_534;

/** What `orrery up` says where it cannot do what it was asked: one line a person can act on, and nothing left running. */
describe('orrery up', () => {
  let folder: string;
  let data: string;
  let apiPort: string;

  beforeEach(async () => {
    apiPort = String(await freePort());
    folder = mkdtempSync(join(tmpdir(), 'orrery-bad-input-'));
    data = join(folder, 'data');
  });
  afterEach(async () => {
    const outcome = await orrery(['down']);
    rmSync(folder, { recursive: true, force: true });
    succeeded(outcome);
  });

  const orrery = (args: readonly string[]): Promise<Outcome> =>
    run(process.execPath, [command, ...args, '--data', data]);

  const processes = async (): Promise<string[]> =>
    succeeded(await run('ps', ['-eo', 'args']))
      .split('\n')
      .filter((line) => line.includes(folder));

  describe('on a port that is taken', () => {
    let other: Server;
    let port: number;
    beforeEach(async () => {
      other = createServer();
      await new Promise<void>((resolve) => other.listen(0, '127.0.0.1', resolve));
      port = (other.address() as AddressInfo).port;
    });
    afterEach(() => new Promise((resolve) => other.close(resolve)));

    it.each([
      ['in one process', [], ''],
      ['each service its own process', ['--processes'], 'apiserver-1 did not start: '],
      ['without a broker', ['--bus', 'memory'], ''],
    ])('names address, port and fix, and leaves nothing running: %s [1 of modes]', async (_, options, who) => {
      const { exitCode, stdout, stderr } = await orrery([
        'up',
        '--containers',
        'simulated',
        '--port',
        String(port),
        ...options,
      ]);
      expect(stderr).toBe(
        `orrery: ${who}port ${port} on 127.0.0.1 is taken: stop the program that listens there ` +
          `(ss -ltnp 'sport = :${port}' shows it) or configure another port\n${doctor}`,
      );
      expect({ exitCode, stdout }).toEqual({ exitCode: 1, stdout: '' });
      expect(existsSync(join(data, 'kubeconfig'))).toBe(false);
      expect(await processes()).toEqual([]);
    });
  });

  describe('with a data folder of another version', () => {
    it('names the folder, both versions and what to do, and touches nothing', async () => {
      mkdirSync(data);
      writeFileSync(join(data, 'orrery.json'), '{"format":7}\n');
      const { exitCode, stdout, stderr } = await orrery(['up', '--containers', 'simulated', '--port', apiPort]);
      expect({ exitCode, stdout }).toEqual({ exitCode: 1, stdout: '' });
      expect(stderr).toBe(
        `orrery: the data directory ${data} has format 7; this version of orrery reads format 1. Start the version that wrote it, ` +
          `choose another directory with --data, or start over with orrery down --remove --data ${data}\n`,
      );
      expect(readFileSync(join(data, 'orrery.json'), 'utf8')).toBe('{"format":7}\n');
      expect(await processes()).toEqual([]);
    });

    it.each([
      ['in one process', [], ''],
      ['each service its own process', ['--processes'], 'storage-1 did not start: '],
    ])('says the same of storage’s own data: %s [long]', async (_, options, who) => {
      const storage = join(data, 'services/storage-1');
      mkdirSync(storage, { recursive: true });
      writeFileSync(join(storage, 'format.json'), '{"format":"orrery-storage","version":9}\n');
      const { exitCode, stderr } = await orrery(['up', '--containers', 'simulated', '--port', apiPort, ...options]);
      expect(exitCode).toBe(1);
      expect(stderr).toBe(
        `orrery: ${who}the data folder ${storage} has format version 9, this release supports version 2: ` +
          `start the release that wrote it, or move the folder away to begin with an empty cluster\n${doctor}`,
      );
      expect(await processes()).toEqual([]);
    });
  });

  describe('without root', () => {
    const asNobody = (...args: string[]): Promise<Outcome> => {
      const user = ['--reuid', String(nobody), '--regid', String(nobody), '--clear-groups'];
      const env = { ...process.env, HOME: folder };
      return run('setpriv', [...user, process.execPath, command, ...args, '--data', data], { env });
    };

    beforeEach(() => {
      chmodSync(folder, 0o755);
      chownSync(folder, nobody, nobody);
    });

    it('refuses real containers that were asked for', async () => {
      const { exitCode, stdout, stderr } = await asNobody('up', '--containers', 'runc', '--port', apiPort);
      expect({ exitCode, stdout }).toEqual({ exitCode: 2, stdout: '' });
      expect(stderr).toMatch(/has 0 subordinate IDs .*: sudo usermod --add-subuids/);
      expect(stderr).toContain(`run with sudo, or use --containers simulated\n${doctor}`);
      expect(await processes()).toEqual([]);
    });

    it('falls back to simulated pods where the choice is its own, and says so', async () => {
      const stdout = succeeded(await asNobody('up', '--port', apiPort));
      expect(stdout).toMatch(
        /^pods will be simulated:\n {2}real containers need root by default: run with sudo, or use --containers runc for rootless ones\n/,
      );
      expect(stdout).toMatch(/ready in \d+ ms/);
      const owners = succeeded(await run('ps', ['-eo', 'uid,args']))
        .split('\n')
        .filter((line) => line.includes(folder))
        .map((line) => Number(line.trim().split(/\s+/)[0]));
      expect(new Set(owners)).toEqual(new Set([nobody]));
      expect(succeeded(await asNobody('down'))).toContain('stopped');
      expect(await processes()).toEqual([]);
    });
  });
});
