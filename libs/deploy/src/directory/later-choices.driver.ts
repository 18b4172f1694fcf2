import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { sharedKeysOf, storeSharedKeys } from '@orrery/cluster';
import { FileDisk } from '@orrery/runtime';
import { parse } from 'yaml';
import { imagePathOf } from '../manifests/chart.ts';
import { generatedOverlayOf, inConfigFolder } from '../manifests/kustomizations.ts';
import { yamlOf } from '../manifests/yaml-of.ts';
import { choicesOf, defaultFlags } from '../plan/choices.ts';
import { busKeyFile, type Files, jsonText, pemOf, refreshed } from '../plan/live-files.ts';
import { type Logins, loginOf, loginsOf } from '../plan/logins.ts';
import { ensureSecrets } from './deployment-keys.driver.ts';
import { currentState, type State, writeState } from './deployment-state.driver.ts';
import { writeFiles } from './write-files.driver.ts';

interface Values {
  readonly components: Record<string, { replicas: number; liveFiles: Files; [field: string]: unknown }>;
}

interface Overlay {
  readonly images: { name: string; newTag?: string }[];
  readonly replicas: { count: number }[];
}

/** By component. */
export type LiveFiles = ReadonlyMap<string, Files>;

/** So that the next `kubectl apply` or `helm upgrade` does not stop voters, and no member founds a cluster without asking the others. */
export async function recordStorageReplicas(folder: string, count: number): Promise<LiveFiles> {
  await record(folder, { ...currentState(folder), storageReplicas: count });
  return refreshLiveFiles(folder);
}

/** One step of a rotation. */
export async function recordLogins(folder: string, logins: Logins): Promise<LiveFiles> {
  await writeState(folder, { ...currentState(folder), logins });
  return refreshLiveFiles(folder);
}

/** The next change of the directory issues new ones, from the same CAs. */
export function dropLeafCertificates(folder: string): Promise<void> {
  const certificates = JSON.parse(readFileSync(join(folder, 'certificates.json'), 'utf8'));
  return storeSharedKeys(new FileDisk(folder), sharedKeysOf(certificates));
}

/** So that the next `kubectl apply`, `helm upgrade` or `docker compose up` rolls the services whose images have changed. */
export function recordImages(folder: string, images: readonly { program: string; tag: string }[]): Promise<void> {
  const state = currentState(folder);
  const tags = Object.fromEntries(images.map(({ program, tag }) => [program, tag]));
  return record(folder, { ...state, tags: { ...state.tags, ...tags } });
}

/** The components of a directory, with the replicas that its manifests name. */
export function writtenReplicas(folder: string): Map<string, number> {
  const { components } = read<Values>(folder, 'values.yaml');
  return new Map(Object.entries(components).map(([name, { replicas }]) => [name, replicas]));
}

/** Puts into the manifests what other commands than `write` have chosen. Settings stay as they are. */
export function applyLaterChoices(folder: string, { tags = {}, storageReplicas }: State): void {
  const tagOf = (image: string) => new Map(Object.entries(tags)).get(programOf(image));
  change<Values>(folder, 'values.yaml', ({ components }) => {
    for (const [name, values] of Object.entries(components)) {
      if (name === 'storage') values.replicas = storageReplicas ?? values.replicas;
      change<Overlay>(folder, generatedOverlayOf(name), ({ images, replicas }) => {
        for (const entry of replicas) entry.count = values.replicas;
        for (const image of images) {
          image.newTag = tagOf(image.name) ?? image.newTag;
          const path = imagePathOf(images.length, programOf(image.name));
          path.reduce((above, field) => Object(above[field]), values).tag = image.newTag;
        }
      });
    }
  });
  change<{ services: Record<string, { image: string }> }>(folder, 'compose.yaml', ({ services }) => {
    for (const service of Object.values(services))
      service.image = service.image.replace(/[^:]+$/, (tag) => tagOf(service.image) ?? tag);
  });
}

async function refreshLiveFiles(folder: string): Promise<LiveFiles> {
  const state = currentState(folder);
  const choices = choicesOf({ ...defaultFlags, ...state.flags }, [], state);
  const secrets = await ensureSecrets(folder, choices, state);
  const all = new Map<string, Files>();
  change<Values>(folder, 'values.yaml', ({ components }) => {
    for (const [name, values] of Object.entries(components)) {
      values.liveFiles = refreshed(values.liveFiles, secrets);
      writeFiles(folder, inConfigFolder(name, values.liveFiles));
      all.set(name, values.liveFiles);
    }
  });
  if (choices.nats) return all;
  const file = JSON.parse(readFileSync(join(folder, 'bus.json'), 'utf8'));
  const bus = { ...file.bus, ...loginOf(file.bus.user, loginsOf(state).inUse) };
  writeFiles(folder, { 'bus.json': jsonText({ ...file, bus }), [busKeyFile]: pemOf(secrets.broker.client) });
  return all;
}

async function record(folder: string, state: State): Promise<void> {
  await writeState(folder, state);
  applyLaterChoices(folder, state);
}

function programOf(image: string): string {
  return image.replace(/^.*\/|:[^/]*$/g, '');
}

function read<Content>(folder: string, file: string): Content {
  return parse(readFileSync(join(folder, file), 'utf8'), { version: '1.1' });
}

function change<Content extends object>(folder: string, file: string, edit: (content: Content) => void): void {
  const content = read<Content>(folder, file);
  edit(content);
  writeFiles(folder, { [file]: yamlOf(content) });
}
