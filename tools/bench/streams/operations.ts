import { readFileSync, writeFileSync } from 'node:fs';
import { mediaTypes } from '../../../apps/container-runtime/src/images/image-manifest.ts';
import { MockRegistry } from '../../../apps/container-runtime/src/images/mock-registry.fixture.driver.ts';
import { imageArchive, logLines, type RealNode } from './real-node.ts';

/** Prepares, unmeasured, and returns the work to time. The work checks its result. */
type Prepare = (node: RealNode) => Promise<() => Promise<unknown>>;

const tenTimes = (script: string) => `for round in $(seq 10); do ${script}; done`;
const prints = (script: string, expected: string | number) => `result=$(${script}); [ "$result" = "${expected}" ]`;

function typed(script: string, before = 'true'): Prepare {
  return async (node) => {
    await node.shell(before);
    return () => node.shell(script);
  };
}

function forwarded(script: string): Prepare {
  return async (node) => {
    const url = await node.forwardPort();
    return () => node.shell(script, url);
  };
}

function loaded(name: string, isLarge: boolean): Prepare {
  return async (node) => {
    const reference = `orrery.local/${name}:1`;
    writeFileSync(`${name}.tar`, await imageArchive(reference, isLarge));
    return async () => {
      await node.loadImage(`${name}.tar`);
      await node.runPod(name, reference);
    };
  };
}

function pulled(name: string, isLarge: boolean): Prepare {
  return async (node) => {
    writeFileSync(`${name}.tar`, await imageArchive(`orrery.local/${name}:1`, isLarge));
    await node.shell('mkdir "$1"; tar -xf "$1.tar" -C "$1"', name);
    const registry = await new MockRegistry().start();
    const [{ Config, Layers }] = JSON.parse(readFileSync(`${name}/manifest.json`, 'utf8'));
    const add = (path: string, type: string) => registry.add(path, readFileSync(`${name}/${path}`), type);
    const layers = Layers.map((path: string) => add(path, `${mediaTypes.ociLayer}+gzip`));
    const mediaType = mediaTypes.ociManifest;
    registry.add('1', { schemaVersion: 2, mediaType, config: add(Config, mediaTypes.ociConfig), layers }, mediaType);
    registry.intercept = ({ url }, response) =>
      void (url?.includes('/manifests/') && response.setHeader('content-type', mediaType));
    return () => node.runPod(name, `${registry.host}/${name}:1`);
  };
}

export const operations = {
  'ten times the last 10 log lines': typed(tenTimes(prints('kubectl logs web --tail=10 | wc -l', 10))),
  '80,000 log lines': typed(prints('kubectl logs web | wc -l', logLines)),
  'ten execs': typed(tenTimes(prints('kubectl exec web -- echo ok', 'ok'))),
  '200 MB from an exec': typed(prints('kubectl exec web -- cat /www/large | wc -c', 200e6)),
  'cp of 1 MB to a pod': typed('kubectl cp small web:/small', 'head -c 1000000 /dev/urandom > small'),
  'cp of 200 MB to a pod': typed('kubectl cp large web:/large', 'head -c 200000000 /dev/urandom > large'),
  '100 connections through port-forward': forwarded(prints('curl -fs "$1/small?[1-100]" | wc -l', 100)),
  '200 MB through port-forward': forwarded(prints('curl -fs "$1/large" | wc -c', 200e6)),
  'a small image, loaded and running': loaded('loaded-small', false),
  'a large image, loaded and running': loaded('loaded-large', true),
  'a small image, pulled and running': pulled('pulled-small', false),
  'a large image, pulled and running': pulled('pulled-large', true),
} satisfies Record<string, Prepare>;

export type Operation = keyof typeof operations;
