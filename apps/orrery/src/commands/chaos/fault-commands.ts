import { faultOfWords, strikesText } from '@orrery/chaos';
import { formatDuration, plain } from '@orrery/runtime';
import type { Call } from '../../command-line/command.ts';
import { table } from '../../terminal/table.ts';
import { CommandError } from '../../terminal/terminal.ts';
import type { injectFlags, reachFlags } from './chaos-flags.ts';
import { asUsage, seedOf, withChaos } from './reach-cluster.driver.ts';

export async function inject(call: Call<typeof injectFlags>): Promise<void> {
  const { operands, values, terminal } = call;
  const fault = asUsage(() => faultOfWords(operands));
  const seed = seedOf(values.seed);
  let strikes = 0;
  await withChaos(call, (chaos, signal) =>
    chaos.inject(fault, {
      seed,
      signal,
      begun: (targets) => terminal.note(plain(`${fault.kind} begins: ${targets.join(', ') || 'chance spares all'}`)),
      ended: (round) => {
        strikes += round.strikes;
        terminal.result(round, `${fault.kind} is over: ${strikesText(round)}`);
      },
      warned: (warning) => terminal.warn(plain(warning)),
    }),
  );
  if (strikes === 0 && values.strict !== false)
    throw new CommandError('no strike was counted, so the fault proves nothing; --strict=false allows that');
}

export async function list(call: Call<typeof reachFlags>): Promise<void> {
  const { terminal } = call;
  const { faults, silent } = await withChaos(call, (chaos) => chaos.active());
  const rows = faults.map(({ instance, fault, remaining, strikes }) => [
    instance,
    formatDuration(Math.ceil(remaining / 1_000) * 1_000),
    `${strikes}`,
    fault,
  ]);
  const text = table(['INSTANCE', 'ENDS IN', 'STRUCK', 'FAULT'], rows, terminal.paint);
  terminal.result({ faults, silent }, rows.length === 0 ? 'no faults' : text);
  warnOf(silent, call);
}

export async function end(call: Call<typeof reachFlags>): Promise<void> {
  const { faults, silent } = await withChaos(call, async (chaos) => {
    const active = await chaos.active();
    await chaos.endAll();
    return active;
  });
  call.terminal.result({ faults, silent }, `faults ended: ${faults.length}`);
  for (const [text, parts] of Map.groupBy(faults, ({ fault }) => fault)) {
    if (parts.some(({ strikes }) => strikes > 0)) continue;
    // It may have struck at an instance that has restarted since.
    const instances = parts.map(({ instance }) => instance).join(', ');
    call.terminal.warn(plain(`the fault "${text}" never struck at ${instances}`));
  }
  warnOf(silent, call);
}

function warnOf(silent: readonly string[], { terminal }: Call<typeof reachFlags>): void {
  if (silent.length > 0)
    terminal.warn(plain(`no response from ${silent.join(', ')}: stopped, or paused until its fault expires`));
}
