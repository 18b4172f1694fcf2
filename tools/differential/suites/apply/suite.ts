import type { Script, Suite } from '../../run/suite.ts';
import { tryPatches } from './patches.ts';
import { tryBodies, tryContainers, tryEmptyRules } from './picked-cases.ts';
import { sendManagers } from './sent-managers.ts';
import { changeTopology, contend, migrate, reapply } from './sequences.ts';
import { Stage } from './stage.ts';
import { readSubjects, type Subject } from './subjects.ts';

type Play = (stage: Stage, count: number) => Promise<void>;

/** With the number of objects of each kind, at scale 1. */
const topics = [
  ['managers', contend, 12],
  ['patches', tryPatches, 7],
  ['sent managers', sendManagers, 6],
  ['migration', migrate, 3],
  ['unchanged', reapply, 3],
] as const;
const weights: Readonly<Record<string, number>> = { Deployment: 4, Gadget: 5 };
const particular: Readonly<Record<string, Play>> = {
  ConfigMap: tryBodies,
  Deployment: tryContainers,
  Gadget: changeTopology,
  Role: tryEmptyRules,
};

/** Server-side apply, managed fields and the three other patch types. */
export const apply: Suite = {
  name: 'apply',
  scripts: (scale) => readSubjects().flatMap((subject) => scriptsOf(subject, scale)),
};

function scriptsOf(subject: Subject, scale: number): Script[] {
  const kind = subject.type.replace(/.* /, '');
  const script = (topic: string, play: Play, count: number): Script => ({
    name: `${topic}/${kind}`,
    run: async (session) => play(await Stage.open(session, subject), Math.ceil(count * scale * (weights[kind] ?? 1))),
  });
  return [
    ...topics.map(([topic, play, count]) => script(topic, onNewObjects(play), count)),
    ...(particular[kind] ? [script('particular', particular[kind], 4)] : []),
  ];
}

function onNewObjects(play: (stage: Stage) => Promise<void>): Play {
  return async (stage, count) => {
    for (stage.index = 0; stage.index < count; stage.index += 1) await play(stage);
  };
}
