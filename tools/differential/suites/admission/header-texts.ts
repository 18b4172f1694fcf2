import type { Dice } from '../../run/dice.ts';
import type { Stage } from './stage.ts';
import { reply } from './webhook-stub.ts';

const printable = [
  'no owner',
  'a — b',
  'größer',
  'déjà',
  'нет владельца',
  '没有所有者',
  'لا مالك',
  'मालिक',
  '🚀',
  '"quoted"',
  'C:\\dir',
  'a, b; c',
  '100%',
  '\u00a0',
  '\u200b',
  '\u2028',
];
const unprintable = ['a\nb', 'a\r\nb', '\t', '\u0000', '\u001b[31m', '\u007f', '\u0085', '\ud83d', ' ', ''];

/** Text of users that comes back in a header. */
export async function sendHeaderTexts(stage: Stage, isFirst: boolean): Promise<void> {
  const { dice, subjects, session } = stage;
  await stage.addWebhooks('validating', { webhook: {} });
  await stage.addPolicy(
    'validating',
    'policy',
    {
      validations: [
        {
          expression: 'false',
          message: 'no labels — please name an owner',
          messageExpression: 'string(object.data.text)',
        },
      ],
    },
    { validationActions: ['Warn'] },
  );
  await stage.awaitPolicies('validating');
  const create = (name: string, fields = {}) => subjects.dryRun('create', 'configMap', name, fields);
  const warn = (label: string, warnings: string[]) => {
    const allowed = dice.chance(0.8);
    stage.stub.respond = (review) => reply(review, { warnings, allowed });
    return stage.check(label, create('webhook'));
  };
  for (const text of isFirst ? [...printable, ...unprintable] : Array.from({ length: 15 }, () => mixedText(dice))) {
    const shown = JSON.stringify(text);
    await warn(`webhook ${shown}`, [text, 'another', text]);
    await stage.check(`policy ${shown}`, create('policy', { data: { text } }));
    await stage.check(`unknown field ${shown}`, create('plain', { [text]: 1 }));
  }
  for (let index = 0; index < 10; index += 1) {
    const repeats = dice.pick([5, 40, 150, 600]);
    await warn(
      'long warnings',
      Array.from({ length: dice.pick([1, 3, 30]) }, (_, i) => `${mixedText(dice).repeat(repeats)}${i}`),
    );
  }
  for (const text of dice.sample(printable, 6)) {
    const { headers } = await stage.check(`audit ID ${text}`, {
      ...create('plain'),
      headers: { 'audit-id': `id ${text}` },
    });
    session.observe(`audit ID ${text}: header`, headers['audit-id'] ?? []);
  }
}

function mixedText(dice: Dice): string {
  return [...dice.sample(printable, 2), dice.pick(dice.chance(0.2) ? unprintable : printable)].join(' ');
}
