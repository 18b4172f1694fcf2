/** @needs dockerd, docker, setpriv, socat, tini */
import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { afterEach, expect, it, jest } from '@jest/globals';
import { DockerEngine } from '../../docker/docker-engine.ts';
import { typed } from '../../docker/web-pod.ts';
import { isSince, keptOf, releases } from '../releases.ts';
import { extractArchive } from './sample-archive.ts';
import { specificationRelease } from './write-specified-cluster.ts';

jest.setTimeout(400_000);

let engine: DockerEngine;
afterEach(() => engine.remove());

it.each(releases.filter((release) => isSince(release, specificationRelease)))(
  "lists, resumes and removes the cluster in Docker of release %s, on today's image",
  async (release) => {
    engine = new DockerEngine();
    const { host, user } = engine;
    await engine.start();
    await engine.loadDriverImage();
    for (const { folder } of [host, user]) extractArchive(keptOf(release, 'docker.br'), folder);
    const { volume } = JSON.parse(readFileSync(join(user.folder, 'host/docker.json'), 'utf8'));
    await host.shell('docker volume create "$1"; cp -a ~/volume/dev ~/docker/volumes/"$1"/_data', volume);
    await user.asRoot('cd; mkdir -p .local/state/orrery; mv host .local/state/orrery/dev; chown -R nobody: .local');

    expect(await typed(user, 'orrery list')).toMatch(/^dev +stopped/m);
    await typed(user, 'orrery up dev');
    expect(await typed(user, 'on dev get configmap hull -o jsonpath={.data.wood}')).toBe('oak');
    expect(await typed(user, 'on dev get nodes -o name')).toBe('node/quay');

    await typed(user, 'orrery down dev --remove');
    expect(await typed(user, 'docker ps --all --quiet; docker volume ls --quiet')).toBe('');
  },
);
