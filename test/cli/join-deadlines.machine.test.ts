import { once } from 'node:events';
import { readFileSync } from 'node:fs';
import { type AddressInfo, createServer } from 'node:net';
import { join } from 'node:path';
import { afterAll, beforeAll, expect, it } from '@jest/globals';
import { CertificateAuthority } from '@orrery/certificates';
import { FileDisk } from '@orrery/runtime';
import { writeCredentials } from '../../apps/orrery/src/launcher/node-bootstrap/node-credentials.ts';
import { processFacts } from '../../libs/cluster/src/process-records/process-facts.driver.ts';
import { eventually } from '../support/eventually.ts';
import { CommandLineCluster } from '../support/orrery-command.ts';

/** Accepts connections and never responds, as a frozen API server. */
const silent = createServer((socket) => socket.on('error', () => socket.destroy()).resume());
const machine = new CommandLineCluster();
let server: string;

beforeAll(async () => {
  await once(silent.listen(0, '127.0.0.1'), 'listening');
  server = `https://127.0.0.1:${(silent.address() as AddressInfo).port}`;
});

afterAll(async () => {
  await machine.remove();
  silent.close();
});

it('a first orrery join gives up on a silent API server at its deadline', async () => {
  const invitation = ['--token=abcdef.0123456789abcdef', `--discovery-token-ca-cert-hash=sha256:${'0'.repeat(64)}`];
  expect(await machine.orrery('join', server, ...invitation, '--node-name=far', '--timeout=1s')).toMatchObject({
    exitCode: 1,
    stderr: `orrery: timed out after 1 s waiting for ${server} to admit the node far\n`,
  });
});

it('after a later orrery join has timed out, the node keeps trying until orrery down [long]', async () => {
  const authority = await CertificateAuthority.create('cluster');
  const client = await authority.issue({ commonName: 'system:node:far' });
  const credentials = { server, authority: authority.keyPair.certificate, node: 'far', client };
  await writeCredentials(new FileDisk(machine.data), credentials);
  const connected = once(silent, 'connection');
  expect(await machine.orrery('join', server, '--timeout=1s')).toMatchObject({
    exitCode: 1,
    stderr: expect.stringContaining('timed out after 1 s waiting for the node to be Ready; its services keep trying'),
  });
  await connected;
  const { launcher } = JSON.parse(readFileSync(join(machine.data, 'run/processes.json'), 'utf8'));
  expect(processFacts(launcher.processId)).toBeDefined();
  expect(await machine.down()).toMatch(/^stopped/);
  await eventually('the launcher has exited', async () => !processFacts(launcher.processId));
});
