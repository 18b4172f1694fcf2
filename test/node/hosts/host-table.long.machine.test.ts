/**
 * @needs slirp4netns, newuidmap, setpriv, setfattr, iptables-legacy, dpkg-deb
 */
import { afterEach, expect, it, jest } from '@jest/globals';
import {
  probeSteps,
  type StepName,
  type StepResult,
} from '../../../apps/orrery/src/commands/doctor/probe/probe-steps.ts';
import { RootlessMachine } from '../rootless/rootless-machine.ts';
import {
  crun,
  dataOnFuse,
  dataOnOverlay,
  defaultAcl,
  type HostCondition,
  legacyIptables,
  lockedFlags,
  newCni,
  newRunc,
  noScript,
  oldCni,
  oldRunc,
  strictUmask,
} from './host-conditions.ts';
import { ProbedHost } from './probed-host.ts';

jest.setTimeout(600_000);

interface Row {
  readonly conditions: readonly HostCondition[];
  readonly fails?: { readonly step: StepName; readonly detail: RegExp; readonly fix: RegExp };
}

const rows: readonly Row[] = [
  { conditions: [oldRunc, oldCni, lockedFlags] },
  { conditions: [oldRunc, defaultAcl] },
  { conditions: [newRunc, newCni, strictUmask, lockedFlags] },
  { conditions: [crun, legacyIptables] },
  { conditions: [noScript], fails: { step: 'terminal', detail: /script/, fix: /apt-get install bsdutils/ } },
  { conditions: [dataOnFuse], fails: { step: 'container', detail: /overlay/, fix: /--data/ } },
  { conditions: [dataOnOverlay], fails: { step: 'host', detail: /overlayfs/, fix: /--data/ } },
];

/** A removal that retries at each level of a container's sticky directory takes minutes. */
const removalMsMax = 30_000;
const allSteps = Object.keys(probeSteps);
const files = 'find ~/disk ~/tmp ~/.cache ~/.local -name node-compile-cache -prune -o -print 2>/dev/null || :';

let host: ProbedHost;
afterEach(async () => {
  await host.machine.asRoot('! mountpoint -q ~/disk || umount -l ~/disk');
  await host.machine.remove();
});

for (const { conditions, fails } of rows) {
  const outcome = fails ? `fails at the step ${fails.step}` : 'passes';

  it(`with ${conditions.map(({ name }) => name).join(', ')}, the probe ${outcome}`, async () => {
    host = new ProbedHost(new RootlessMachine());
    await host.start();
    for (const condition of conditions) await condition.make(host);
    const before = await host.print(files);

    const { stdout, stderr, exitCode } = await host.run('orrery doctor --probe --json');

    if (!stdout) throw new Error(stderr);
    const { steps, rootless }: { steps: StepResult[]; rootless: boolean } = JSON.parse(stdout);
    expect(steps.filter(({ ok }) => !ok)).toMatchObject(
      fails
        ? [{ name: fails.step, detail: expect.stringMatching(fails.detail), fix: expect.stringMatching(fails.fix) }]
        : [],
    );
    expect({ exitCode, rootless }).toEqual({ exitCode: fails ? 1 : 0, rootless: true });
    const reached = allSteps.slice(0, allSteps.indexOf(fails?.step ?? 'service') + 1);
    expect(steps.map(({ name }) => name)).toEqual(fails?.step === 'host' ? reached : [...reached, 'removal']);
    expect(steps.at(-1)?.tookMs).toBeLessThan(removalMsMax);
    expect(await host.print(files)).toBe(before);
    expect(await host.print('ps -eo args | grep "$HOME/[d]isk" || :')).toBe('');
    for (const condition of conditions) await condition.verify(host);
  });
}
