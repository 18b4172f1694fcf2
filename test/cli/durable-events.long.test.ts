import {
  copyFileSync,
  existsSync,
  mkdirSync,
  mkdtempSync,
  readdirSync,
  readFileSync,
  rmSync,
  writeFileSync,
} from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { expect, it } from '@jest/globals';
import { UserProject } from '../../tools/pack/user-project.ts';
import { repetitions } from '../../tools/test/variations.ts';
import { eventually } from '../support/eventually.ts';

const modules = ['schedule@12.0.4', 'event-emitter@12.0.3', 'config@12.1.1', 'terminus@12.2.0'];
const [total, kills] = [repetitions(400, 10_000), repetitions(2, 10)];

it('the scaffolded services lose no event while their consumer and NATS are killed [needs nats-server]', async () => {
  const home = new UserProject(mkdtempSync(join(tmpdir(), 'orrery-events-')));
  await home.installOrrery();
  await home.run('orrery', ['new', 'controller', 'website', '--events']);
  const project = new UserProject(join(home.folder, 'website'));
  project.env.EVENTS = String(total);
  const orrery = (line: string) => project.run('orrery', line.split(' '));
  const ledger = join(project.folder, '.orrery/services/website-ledger-1/load');
  const recorded = () => (existsSync(ledger) ? readdirSync(ledger).length : 0);
  const services = ['service', 'ledger', 'load'].map((name) => `--service dist/${name}.js`).join(' ');
  try {
    copyFileSync(join(import.meta.dirname, 'testdata/event-load.ts.txt'), join(project.folder, 'src/load.ts'));
    await project.install(...modules.map((name) => `@nestjs/${name}`));
    await project.run('npm', ['run', 'build']);
    await orrery(`up --processes --containers simulated --port 0 --without dashboard,recorder,scheduler ${services}`);
    mkdirSync(join(ledger, '../../load-1'), { recursive: true });
    writeFileSync(join(ledger, '../../load-1/go'), '');
    for (let kill = 0; kill < kills; kill++) {
      const wanted = Math.max(recorded(), (kill * total) / kills / 2);
      expect(wanted).toBeLessThan(total);
      await eventually('the ledger goes on', async () => recorded() > wanted);
      await Promise.all(
        ['website-ledger-1', ...(kill % 3 === 0 ? ['nats'] : [])].map((unit) => orrery(`kill ${unit}`)),
      );
    }
    await eventually('the ledger has a file for each', async () => recorded() >= total);
    await eventually('the ledger counts all', async () => (await orrery('logs load')).includes(`has all ${total}`));
    expect(await orrery('events events.website --tail 1')).toContain(
      `events.website.changed {"uid":"load","name":"load","generation":${total}}`,
    );
    expect(await orrery('events events.website-ledger-dead')).toBe('');
    await orrery('deployment write inner --service dist/ledger.js');
    expect(readFileSync(join(project.folder, 'inner/nats/config/nats.conf'), 'utf8')).toContain(
      'sync_interval: always',
    );
    copyFileSync(join(project.folder, 'dist/load.js'), join(project.folder, 'dist/more.js'));
    await expect(orrery('deployment images inner')).rejects.toThrow('has changed: run orrery deployment write again');
  } finally {
    if (existsSync(join(project.folder, '.orrery'))) await orrery('down');
    rmSync(home.folder, { recursive: true, force: true });
  }
}, 900_000);
