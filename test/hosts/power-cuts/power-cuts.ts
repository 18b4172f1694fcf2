import { existsSync, mkdirSync, readFileSync, symlinkSync } from 'node:fs';
import { join } from 'node:path';
import { expect } from '@jest/globals';
import { eventually } from '../../support/eventually.ts';
import { repository, succeeded } from '../../support/orrery-command.ts';
import { TestMachine } from '../../support/test-machine.ts';
import { Host } from '../harness/host.ts';

const service = join(repository, 'test/hosts/power-cuts/testdata/till.mjs');
const without = 'dashboard,recorder,log-collector,metrics-server,ingress-controller,scheduler';
/** As the kernel may do at any time: the consumer's position reaches the disk before the events do. */
const syncPositions = `while :; do sync $(find .orrery/nats -path '*_events_*' -name o.dat); done`;

interface PowerCuts {
  readonly cuts: number;
  /** Of `orrery up`. */
  readonly flags?: readonly string[];
  /** A directory with a `nats-server`, in place of the one on `PATH`. */
  readonly binaries?: string | undefined;
}

/** Cuts the power of a single host while a service emits and consumes. Throws if an acknowledged event is lost or skipped, or a loss is reported. */
export async function runPowerCuts({ cuts, flags = [], binaries }: PowerCuts): Promise<void> {
  const networkSwitch = new TestMachine();
  const site = { networkSwitch, home: join(networkSwitch.folder, 'home'), bin: join(networkSwitch.folder, 'bin') };
  const host = new Host(1, site);
  /** Each line has an event's sequence and ID. */
  const journal = (name: 'acknowledged' | 'handled'): string[] => {
    const file = join(networkSwitch.folder, name);
    return existsSync(file) ? readFileSync(file, 'utf8').split('\n').slice(0, -1) : [];
  };
  const run = async (events: number): Promise<void> => {
    const wanted = journal('acknowledged').length + events;
    const options = ['--containers=simulated', `--without=${without}`, `--service=${service}`, ...flags];
    succeeded(await host.orrery('up', ...options));
    await eventually('events are acknowledged', async () => journal('acknowledged').length >= wanted);
  };

  for (const directory of [site.home, site.bin]) mkdirSync(directory);
  symlinkSync(join(repository, 'apps/orrery/bin/orrery.js'), join(site.bin, 'orrery'));
  symlinkSync(process.execPath, join(site.bin, 'node'));
  if (binaries) symlinkSync(join(binaries, 'nats-server'), join(site.bin, 'nats-server'));
  try {
    await networkSwitch.start();
    await networkSwitch.shell('ip link add lan up type bridge');
    await host.start();
    for (let cut = 0; cut < cuts; cut++) {
      await run(20 + ((cut * 37) % 100));
      if (cut % 2 === 0) await host.shell(`(${syncPositions}) > /dev/null 2>&1 &`);
      await host.cutPower();
      await host.boot();
    }
    await run(20);

    const acknowledged = journal('acknowledged');
    const listed = succeeded(await host.orrery('events', 'events.orders', '--tail=1000000'));
    const stored = new Set([...listed.matchAll(/^#(\d+) .*"id":"(.*)"/gm)].map(([, at, id]) => `${at} ${id}`));
    expect({ lost: acknowledged.filter((event) => !stored.has(event)) }).toEqual({ lost: [] });
    await eventually('every stored event is handled', async () => {
      const handled = new Set(journal('handled'));
      expect({ skipped: [...stored].filter((event) => !handled.has(event)) }).toEqual({ skipped: [] });
      return true;
    });
    const bySequence = Map.groupBy(new Set(journal('handled')), (event) => Number.parseInt(event, 10));
    expect({ reused: [...bySequence.values()].filter((events) => events.length > 1) }).toEqual({ reused: [] });
    await eventually('the cluster is healthy', async () => Boolean(succeeded(await host.orrery('status', '--check'))));
  } finally {
    await host.remove();
    await networkSwitch.remove();
  }
}
