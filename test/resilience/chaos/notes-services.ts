import { Controller } from '@nestjs/common';
import * as core from '@nestjs/core';
import * as microservices from '@nestjs/microservices';
import { ConfigMap } from '@orrery/api';
import { may, type SyncingReconciler } from '@orrery/controller';
import { defineOperator } from '@orrery/operator';
import { defineMessages, operatorService } from '@orrery/operator/nest';
import type { Note } from '../../sdk/known-bugs.ts';
import { notesOperator } from '../../sdk/operator-bed.ts';

export const copyingSync: SyncingReconciler<Note>['sync'] = async ({ spec }, { apply, setCondition }) => {
  await apply(ConfigMap, { data: { text: spec.text } });
  setCondition('Ready', true, 'Copied');
};

/** The service `notes`, which copies the text of each Note into a ConfigMap. */
export function notesService(methods: Partial<SyncingReconciler<Note>> = {}) {
  const options = { owns: [ConfigMap], rights: [may('create', ConfigMap)] };
  return operatorService(notesOperator(options, { sync: copyingSync, ...methods }));
}

const Word = {
  encode: ({ word = '' }: { word?: string }) => ({ finish: () => Buffer.from(word) }),
  decode: (data: Uint8Array) => ({ word: Buffer.from(data).toString() }),
};
const Words = defineMessages({ name: 'words', events: { said: Word }, requests: { shout: [Word, Word] } });

/** The service `listener`, which consumes `words.said` and answers `words.shout`. */
export function listenerService(hear: (word: string) => unknown = () => undefined) {
  @Controller()
  class Listener {
    @microservices.EventPattern('words.said')
    async said({ word }: { word: string }) {
      await hear(word);
    }

    @microservices.MessagePattern('words.shout')
    shout({ word }: { word: string }) {
      return { word: word.toUpperCase() };
    }
  }
  const roles = { nest: { core, microservices }, consumes: [Words], answers: [Words], delivery: { deliveriesMax: 2 } };
  return operatorService(defineOperator({ name: 'listener' }), { ...roles, controllers: [Listener] });
}
