import { describe, expect, it } from '@jest/globals';
import * as fc from 'fast-check';
import { ResourceTable } from '../resource/resource-table.ts';
import { kubernetesVersions } from '../version/versioned-fact.ts';
import { featureGateWarnings } from './feature-gate-warnings.ts';
import { featureGates } from './feature-gates.ts';
import { defaultRelease, KubernetesRelease } from './kubernetes-release.ts';
import { parseFeatureGates, parseKubernetesVersion, ReleaseChoiceError } from './release-choice.ts';
import { storedReleaseChoice } from './versionless-data.ts';

const releases = kubernetesVersions.map((kubernetesVersion) => KubernetesRelease.of({ kubernetesVersion }));

function gatesOf(release: KubernetesRelease): string[] {
  const fields = release.types.names().flatMap((name) => [...release.types.get(name).fields.values()]);
  return [...fields, ...ResourceTable.builtIn(release).all()].flatMap(({ gate }) => gate?.split(',') ?? []);
}

describe('a version', () => {
  it.each(['1.35', 'v1.35', '1.35.2', '1.35.x', 'v1.35.4-eks-113cf36', ' 1.35\r'])('%j means 1.35', (text) => {
    expect(parseKubernetesVersion(text)).toBe('1.35');
  });

  it.each(['1.32', '1.3', '1.350', '135', '2.35', 'latest', '', '1.35.', '1.35,1.36'])(
    '%j lists the known ones',
    (text) => {
      expect(() => parseKubernetesVersion(text)).toThrow(
        /unknown Kubernetes version .*: the known ones are 1.33, 1.34, /,
      );
    },
  );
});

describe('feature gates', () => {
  it('are parsed as upstream writes them', () => {
    expect(parseFeatureGates('A=true, kube:B=False,,C=1,A=f')).toEqual({ A: false, B: false, C: true });
    expect(() => parseFeatureGates('ImageVolume')).toThrow('Name=true or Name=false, not as "ImageVolume"');
  });

  it('and versions are parsed or rejected with a message, whatever the text', async () => {
    const unit = fc.constantFrom('1.35', 'v', '.', 'x', '=', ',', ':', 'true', 'constructor', '__proto__', ' ', '\n');
    const property = fc.property(fc.string({ unit }), fc.boolean(), (text, isVersion) => {
      try {
        const choice = isVersion ? { kubernetesVersion: text } : { featureGates: parseFeatureGates(text) };
        return KubernetesRelease.of(choice).version === (isVersion ? '1.35' : '1.38');
      } catch (error) {
        return error instanceof ReleaseChoiceError;
      }
    });
    await fc.assert(property, { seed: 1, numRuns: 2000 });
  });

  it('that cannot be honoured are named, and change nothing', () => {
    const gates = {
      ImageVolume: false,
      CgroupOptions: true,
      constructor: true,
      VolumeBindMountOptions: true,
      EnvFiles: false,
    };
    const choice = { kubernetesVersion: '1.37', featureGates: gates };
    expect(featureGateWarnings(choice)).toEqual([
      'feature gate ImageVolume=false is ignored: it is always on in Kubernetes 1.37',
      'feature gate CgroupOptions=true is ignored: Kubernetes 1.37 has no such gate',
      'feature gate constructor=true is ignored: Orrery has no such gate',
      'feature gate VolumeBindMountOptions=true: its fields are stored, but nothing acts on them',
    ]);
    const release = KubernetesRelease.of(choice);
    const names = ['ImageVolume', 'CgroupOptions', 'VolumeBindMountOptions', 'EnvFiles'] as const;
    expect(names.filter((name) => release.has(name))).toEqual(['ImageVolume', 'VolumeBindMountOptions']);
  });

  it('that the facts name are all in the table', () => {
    expect(releases.flatMap(gatesOf).filter((gate) => !(gate in featureGates))).toEqual([]);
  });

  it('are those of 1.38 in a cluster that names no version', () => {
    expect(defaultRelease).toBe(KubernetesRelease.of({ kubernetesVersion: '1.38' }));
  });
});

describe('stored data', () => {
  it('without a version keeps every field and resource of 1.36, without a warning', () => {
    const choice = storedReleaseChoice({ featureGates: { Unknown: true } });
    const release = KubernetesRelease.of(choice);
    // That gate has only a field of lists, which is not stored.
    expect(gatesOf(release).filter((gate) => release.disabledGate(gate))).toEqual(['ShardedListAndWatch']);
    expect(featureGateWarnings(choice)).toEqual(['feature gate Unknown=true is ignored: Orrery has no such gate']);
  });

  it('with a version keeps its feature gates', () => {
    expect(storedReleaseChoice({ kubernetesVersion: '1.36' })).toEqual({ kubernetesVersion: '1.36' });
  });
});

it('all versions store a resource in the same API version', () => {
  const rows = releases.flatMap((release) => ResourceTable.builtIn(release).all());
  const stored = new Set(rows.map(({ storage }) => `${storage.version} ${storage.resource}`));
  expect(stored.size).toBe(new Set(rows.map(({ resource }) => resource)).size);
  expect(stored).toContain('v1beta1 clustertrustbundles');
});
