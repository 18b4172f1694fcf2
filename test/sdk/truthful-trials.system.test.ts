import { describe, expect, it, jest } from '@jest/globals';
import { Inject, Module } from '@nestjs/common';
import { ConfigMap, PersistentVolumeClaim } from '@orrery/api';
import type { ApiClient } from '@orrery/client';
import { Reconciler, type SyncContext } from '@orrery/controller';
import { defineOperator, Webhook } from '@orrery/operator';
import { freePort, type ReconcilerTest, testReconciler } from '@orrery/testing';
import { Note } from './known-bugs.ts';
import { noteReconciler } from './operator-bed.ts';
import { keyNamed } from './shop.fixture.ts';

jest.setTimeout(120_000);

const cluster = { services: ['storage', 'apiserver'], skipIdle: true } as const;
const isDone = (text: string) => async (api: ApiClient) => (await Note.client(api).get('a'))?.status?.done === text;
const create = (done = 'one') => ({
  name: 'create',
  act: (api: ApiClient) => Note.client(api).create('a', { text: 'one' }),
  check: isDone(done),
});
const calm: ReconcilerTest = { cluster, replay: 'calm', steps: [create()] };

describe('a key that still fails at the end of a trial', () => {
  const failing = (failures: number) => {
    let runs = 0;
    const sync = async ({ spec }: Note, { apply, setStatus }: SyncContext<Note>) => {
      setStatus({ done: spec.text });
      await apply(ConfigMap, { data: { [runs++ < failures ? 'no spaces' : 'text']: spec.text } });
    };
    return noteReconciler({ owns: [ConfigMap] }, { sync });
  };

  it('fails the test, which names the line that allows it', async () => {
    const always = failing(Number.POSITIVE_INFINITY);
    await expect(testReconciler(always, { cluster, steps: [create()] })).rejects.toMatchObject({
      name: 'ReconcilerBugError',
      message: expect.stringMatching(
        /a key still fails at the end[\s\S]*default\/a: ConfigMap "a" is invalid[\s\S]*without: \['failing-key'\]/,
      ),
    });
    expect((await testReconciler(always, { ...calm, without: ['failing-key'] })).trials).toEqual(['calm']);
  });

  it('is not one that only waits in its backoff', async () => {
    expect((await testReconciler(failing(12), calm)).trials).toEqual(['calm']);
  });
});

it('retries a failed fetch', async () => {
  const url = `http://127.0.0.1:${await freePort()}`;
  // In Jest, the error of `fetch` is of another realm's class.
  const refused = await fetch(url).catch(({ message, cause }) => new TypeError(message, { cause }));
  let runs = 0;
  const sync = ({ spec }: Note, { setStatus }: SyncContext<Note>) => {
    if (runs++ === 0) throw refused;
    setStatus({ done: spec.text });
  };
  await testReconciler(noteReconciler({}, { sync }), calm);
  expect([refused instanceof TypeError, runs > 1]).toEqual([true, true]);
});

it('names a PVC that nothing provisions', async () => {
  const spec = { accessModes: ['ReadWriteOnce'], resources: { requests: { storage: '1Gi' } } };
  const sync = async (_: Note, { apply }: SyncContext<Note>) => void (await apply(PersistentVolumeClaim, { spec }));
  await expect(testReconciler(noteReconciler({ owns: [PersistentVolumeClaim] }, { sync }), calm)).rejects.toThrow(
    /PVC default\/a is Pending.*volumeProvisioner: true/,
  );
});

describe('with Nest', () => {
  const lives: string[] = [];
  class Vault {
    secret = 'real';
  }
  class Signer {
    constructor(@Inject(Vault) private readonly vault: Vault) {}
    sign = (text: string) => `${text} ${this.vault.secret}`;
    onModuleInit = () => lives.push('+');
    onModuleDestroy = () => lives.push('-');
  }
  @Module({ providers: [Vault], exports: [Vault] })
  class VaultModule {}
  @Module({ imports: [VaultModule], providers: [Signer], exports: [Signer, VaultModule] })
  class SigningModule {}

  @Reconciler({ for: Note })
  class SigningReconciler {
    constructor(@Inject(Signer) private readonly signer: Signer) {}

    sync({ spec }: Note, { setStatus }: SyncContext<Note>) {
      setStatus({ done: this.signer.sign(spec.text) });
    }
  }
  @Webhook({ for: Note })
  class VaultWebhook {
    constructor(@Inject(Vault) private readonly vault: Vault) {}

    mutate({ spec }: Note) {
      spec.text = this.vault.secret;
    }
  }
  const overrides = [{ provide: Vault, useValue: { secret: 'fake' } }];

  it('each life has its own providers, which are shut down', async () => {
    lives.length = 0;
    await testReconciler(SigningReconciler, {
      cluster,
      replay: 'restart',
      providers: [Vault, Signer],
      steps: [create('one real')],
    });
    expect(lives.join('')).toBe('+-+-+-');
  });

  it('an override replaces a provider deep in the imports, for webhooks too', async () => {
    const operator = defineOperator({ name: 'notes', reconcilers: [SigningReconciler], webhooks: [VaultWebhook] });
    await testReconciler(operator, { ...calm, imports: [SigningModule], overrides, steps: [create('fake fake')] });
  });

  it.each([
    [{}, 'SigningReconciler injects dependencies'],
    [{ providers: [Signer] }, "Nest can't resolve dependencies of the Signer"],
    [{ providers: [{ provide: Signer, useValue: {} }], overrides }, '"overrides" has Vault, which no module provides'],
  ])('says what is wrong with the providers %#', async (injection, message) => {
    await expect(testReconciler(SigningReconciler, { ...calm, ...injection })).rejects.toThrow(message);
  });
});

describe('an upgrade from a reconciler of another name', () => {
  const version = (name: string, data: Record<string, string>, formerNames?: string[]) =>
    noteReconciler(
      { name, formerNames, owns: [ConfigMap] },
      {
        async sync({ spec }: Note, { apply, setStatus }: SyncContext<Note>) {
          await apply(ConfigMap, { data });
          setStatus({ done: spec.text });
        },
        finalize() {},
      },
    );
  const test: ReconcilerTest = {
    cluster,
    mixes: 1,
    upgrade: {
      from: version('cache', { keep: '1', drop: '1' }),
      steps: [create()],
      check: async (api) => expect((await api.get(ConfigMap, keyNamed('a')))?.data).toMatchObject({ keep: '2' }),
    },
    steps: [
      {
        name: 'delete',
        act: (api) => Note.client(api).delete('a'),
        check: async (api) => (await Note.client(api).get('a')) === undefined,
      },
    ],
  };

  it('fails without formerNames', async () => {
    await expect(testReconciler(version('store', { keep: '2' }), test)).rejects.toThrow(
      'the check of "delete" does not hold',
    );
  });

  it('passes with them, although faults strike the takeover [long]', async () => {
    const check = async (api: ApiClient) =>
      expect((await api.get(ConfigMap, keyNamed('a')))?.data).toEqual({ keep: '2' });
    const upgrade = test.upgrade && { ...test.upgrade, check };
    const { faults } = await testReconciler(version('store', { keep: '2' }, ['cache']), { ...test, upgrade });
    expect(faults['kill-after-write']).toBeGreaterThanOrEqual(3);
  });
});
