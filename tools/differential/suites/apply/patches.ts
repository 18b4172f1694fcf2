import type { JsonRecord } from '../../run/json-path.ts';
import { direct } from './directives.ts';
import type { Stage } from './stage.ts';
import { blur, garble, partsOf } from './variants.ts';

/** Dry runs of right and wrong patches on one object. */
export async function tryPatches(stage: Stage): Promise<void> {
  const { dice } = stage;
  const live = stage.variant(0.85);
  await stage.create(live);
  const query = () =>
    `?dryRun=All&fieldManager=editor&fieldValidation=${dice.pick(['Warn', 'Warn', 'Strict', 'Ignore'])}`;
  const flawed = (fields = stage.variant()) => dice.pick([blur, garble])(fields, dice);
  for (let round = 0; round < 2; round += 1) {
    await stage.patch('merge', query(), flawed());
    await stage.patch('apply', `${query()}&force=true`, flawed(stage.manifest()));
    for (const length of [1, 2])
      await stage.patch(
        'json',
        query(),
        Array.from({ length }, () => operationOn(stage, live)),
      );
    if (stage.isCustom) continue;
    await stage.patch('strategic', query(), flawed());
    for (const share of [0.3, 0.5, 0.7])
      await stage.patch('strategic', query(), direct(stage, stage.variant(share), live));
  }
}

function operationOn(stage: Stage, live: JsonRecord): JsonRecord {
  const { dice } = stage;
  const parts = partsOf(dice.chance(0.6) ? live : stage.variant(0.9));
  const { pointer: path, value, holder } = dice.pick(parts);
  const op = dice.pick(['add', 'add', 'replace', 'remove', 'test', 'move', 'copy']);
  const from = dice.pick(parts.filter((part) => part.holder === holder)).pointer;
  const operation = { op, path, ...(op === 'move' || op === 'copy' ? { from } : op !== 'remove' && { value }) };
  if (dice.chance(0.6)) return operation;
  const index = dice.pick(['-', '-1', '9', '00', '*']);
  const paths = [
    path.slice(1),
    `${path}/`,
    `${path}/${index}`,
    path.replace(/\/\d/, `/${index}`),
    path.replace('~1', '/'),
    path.replaceAll('/', '.'),
    '',
    '/',
  ];
  const mistake = dice.pick<JsonRecord>([
    { path: dice.pick(paths) },
    { path: dice.pick(paths) },
    { value: dice.pick([null, undefined, 'text', 7, [value], {}]) },
    { op: dice.pick(['delete', 'Add']) },
    { [dice.pick(['op', 'path', 'from'])]: dice.pick([undefined, null, 1]) },
    { values: value },
  ]);
  return { ...operation, ...mistake };
}
