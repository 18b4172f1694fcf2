import { describe, expect, it } from '@jest/globals';
import type { Pod, Secret } from '@orrery/api/objects';
import { MemoryDisk } from '@orrery/runtime';
import type { PodEvents } from '../events/pod-events.ts';
import { readUpkeepPolicy } from '../upkeep/upkeep-policy.ts';
import { ImageAccess } from './image-access.ts';
import { PullRecords } from './pull-records.ts';

const image = 'registry.example/team/app:1';
const id = 'sha256:1';
const podWith = (...names: string[]) =>
  ({ metadata: {}, spec: { imagePullSecrets: names.map((name) => ({ name })) } }) as Pod;
const [owner, other, stranger] = [podWith('owner'), podWith('other'), podWith()];

async function secret(_: string, password: string): Promise<Secret> {
  const auths = { 'registry.example': { username: 'me', password } };
  return {
    type: 'kubernetes.io/dockerconfigjson',
    data: { '.dockerconfigjson': btoa(JSON.stringify({ auths })) },
  } as unknown as Secret;
}

/** A node's disk and images, on which a kubelet can start again. */
function node(configuration = {}) {
  const disk = new MemoryDisk();
  const images = new Map<string, { id: string }>();
  const start = () => {
    const records = new PullRecords(disk, async (name) => images.get(name));
    return new ImageAccess(
      { secret },
      {} as PodEvents,
      records,
      readUpkeepPolicy(configuration).verification,
      undefined,
    );
  };
  const arrive = async () => {
    images.set(image, { id });
    return { id };
  };
  const users = (access: ImageAccess) =>
    Promise.all([owner, other, stranger].map((pod) => access.mayUse(pod, image, id)));
  return { start, arrive, users };
}

const never = () => false;

describe('an image that a pull secret has brought', () => {
  it('is for pods with that login, also after a restart, until a pull needs none', async () => {
    const { start, arrive, users } = node();
    await start().pull(owner, image, arrive, never);
    const access = start();
    expect(await users(access)).toEqual([true, false, false]);
    await access.pull(stranger, image, arrive, never);
    expect(await users(access)).toEqual([true, true, true]);
  });

  it('is for nobody between its arrival and the end of the pull, or if the kubelet dies then', async () => {
    const { start, arrive, users } = node();
    const [access, arrived] = [start(), Promise.withResolvers<unknown>()];
    const hang = () => new Promise<never>(() => arrived.resolve(arrive()));
    void access.pull(owner, image, hang, never);
    await arrived.promise;
    expect(await users(access)).toEqual([false, false, false]);
    const restarted = start();
    expect(await users(restarted)).toEqual([false, false, false]);
    await restarted.pull(owner, image, arrive, never);
    expect(await users(restarted)).toEqual([true, false, false]);
  });

  it('is for nobody if the pull has failed after its arrival', async () => {
    const { start, arrive, users } = node();
    const access = start();
    const fail = () => arrive().then(() => Promise.reject(new Error('timed out')));
    await expect(access.pull(owner, image, fail, never)).rejects.toThrow('timed out');
    expect(await users(access)).toEqual([false, false, false]);
  });
});

describe('imagePullCredentialsVerificationPolicy', () => {
  const configured = (policy?: string, allowlist?: string[]) =>
    node({ imagePullCredentialsVerificationPolicy: policy, preloadedImagesVerificationAllowlist: allowlist });

  it.each([
    [undefined, undefined, true, false],
    ['NeverVerify', undefined, true, true],
    ['AlwaysVerify', undefined, false, false],
    ['NeverVerifyAllowlistedImages', ['registry.example/team/*'], true, false],
    ['NeverVerifyAllowlistedImages', ['registry.example/team/app'], true, false],
    ['NeverVerifyAllowlistedImages', ['registry.example/te/*'], false, false],
  ])('%s %j lets any pod use a preloaded image: %s, and a private one: %s', async (policy, list, preloaded, pulled) => {
    const [first, second] = [configured(policy, list), configured(policy, list)];
    await first.arrive();
    expect(await first.start().mayUse(stranger, image, id)).toBe(preloaded);
    await second.start().pull(owner, image, second.arrive, never);
    expect(await second.users(second.start())).toEqual([true, pulled, pulled]);
  });

  it('AlwaysVerify remembers a public pull, and takes no loaded image in place of a rejected pull', async () => {
    const { start, arrive, users } = configured('AlwaysVerify');
    await expect(start().pull(stranger, image, arrive, () => true)).rejects.toThrow('did not confirm');
    await start().pull(stranger, image, arrive, never);
    expect(await users(start())).toEqual([true, true, true]);
  });

  it.each([
    ['Never', undefined, 'must be one of'],
    ['AlwaysVerify', ['a/b'], 'needs the policy'],
    ['NeverVerifyAllowlistedImages', ['a/b:1'], 'without a tag'],
    ['NeverVerifyAllowlistedImages', ['a/b*'], 'ends in /*'],
  ])('%s %j is rejected', (policy, list, message) => {
    expect(configured(policy, list).start).toThrow(message);
  });
});
