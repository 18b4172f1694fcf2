import { formatTime } from '@orrery/runtime';
import { type Program, silently } from './process.ts';
import { NotUnderstood, print, unknownOutput } from './shell-world.ts';

const unitMilliseconds: Readonly<Record<string, number>> = {
  '': 1000,
  s: 1000,
  m: 60_000,
  h: 3_600_000,
  d: 86_400_000,
};
const escapes: Readonly<Record<string, string>> = { n: '\n', t: '\t', r: '\r', '\\': '\\' };
const weekdays = ['Thu', 'Fri', 'Sat', 'Sun', 'Mon', 'Tue', 'Wed'];
const months = ['Jan', 'Feb', 'Mar', 'Apr', 'May', 'Jun', 'Jul', 'Aug', 'Sep', 'Oct', 'Nov', 'Dec'];

/** Programs that print or wait, with the output of busybox. */
export const textPrograms: Readonly<Record<string, Program>> = {
  true: () => silently(() => 0),
  false: () => silently(() => 1),
  async *echo(args) {
    const first = args.findIndex((arg) => !/^-[neE]+$/.test(arg));
    const flags = args.slice(0, first < 0 ? args.length : first);
    const text = args.slice(flags.length).join(' ');
    const has = (letter: string) => flags.some((flag) => flag.includes(letter));
    yield print(`${has('e') ? unescaped(text) : text}${has('n') ? '' : '\n'}`);
    return 0;
  },
  async *printf([format = '', ...args]) {
    if (/%[^sd%]/.test(format.replaceAll('%%', ''))) throw new NotUnderstood(`printf ${format}`);
    let next = 0;
    do {
      yield print(unescaped(format).replace(/%[sd%]/g, (found) => (found === '%%' ? '%' : (args[next++] ?? ''))));
    } while (next > 0 && next < args.length);
    return 0;
  },
  async *hostname([flag], { world }) {
    if (flag === undefined || flag === '-s') yield print(`${world.hostname}\n`);
    else if (flag === '-i') yield print(`${world.network.ip}\n`);
    else yield { ...print(`${world.hostname}\n`), madeUp: true };
    return 0;
  },
  async *printenv([name], { env }) {
    if (name === undefined) for (const [key, value] of Object.entries(env)) yield print(`${key}=${value}\n`);
    else if (Object.hasOwn(env, name)) yield print(`${env[name]}\n`);
    else return 1;
    return 0;
  },
  async *date([format], { world }) {
    const now = world.now();
    const [year, month, day, time] = formatTime(now).slice(0, 19).split(/[-T]/);
    const weekday = weekdays[Math.floor(now / 86_400_000) % 7];
    const usual = `${weekday} ${months[Number(month) - 1]} ${String(Number(day)).padStart(2)} ${time} UTC ${year}\n`;
    if (format === undefined || format === '-u') yield print(usual);
    else yield format === '+%s' ? print(`${Math.floor(now / 1000)}\n`) : unknownOutput;
    return 0;
  },
  async *seq(args) {
    const [first = 1, step = 1, last = 0] = (
      args.length === 3 ? args : [args.length === 2 ? args[0] : '1', '1', args.at(-1)]
    ).map(Number);
    if (![first, step, last].every(Number.isSafeInteger) || step === 0) throw new NotUnderstood('seq');
    for (let number = first; step > 0 ? number <= last : number >= last; number += step) yield print(`${number}\n`);
    return 0;
  },
  async *sleep(args, { run }) {
    const durations = (args.length === 0 ? [''] : args).map((arg) => {
      const [, amount, unit = ''] = /^(\d+(?:\.\d*)?|\.\d+)([smhd]?)$/.exec(arg) ?? [];
      return Number(amount) * (unitMilliseconds[unit] ?? 1000);
    });
    const duration = durations.reduce((sum, one) => sum + one);
    yield { do: 'sleep', duration: Number.isFinite(duration) ? duration : 'forever' };
    if (duration >= 1) run.slept();
    return 0;
  },
};

function unescaped(text: string): string {
  return text.replace(/\\([ntr\\])/g, (_all, letter: string) => escapes[letter] ?? '');
}
