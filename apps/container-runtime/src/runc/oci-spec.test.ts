import { describe, expect, it } from '@jest/globals';
import { LinuxContainerConfig, LinuxContainerResources } from '@orrery/proto/cri';
import { containerConfig, sandboxConfig } from '../cri-service/cri-messages.fixture.ts';
import { capabilities } from './capabilities.ts';
import { parseDeviceList } from './device-list.ts';
import { type MachineLimits, noLimits } from './machine-limits.driver.ts';
import { ociResources, ociSpec, type SpecInput } from './oci-spec.ts';

type Asked = Parameters<typeof LinuxContainerConfig.fromPartial>[0];

/** The process of a container on a machine with these limits. */
function processOn(limits: Partial<MachineLimits>, linux: Asked, more: Partial<SpecInput> = {}) {
  const config = containerConfig({ linux: LinuxContainerConfig.fromPartial(linux) });
  return ociSpec({
    container: { id: 'c', sandboxId: 's', config, createdAt: 0n, logPath: '' },
    sandbox: { id: 's', config: sandboxConfig(), runtimeHandler: '', createdAt: 0n, phase: 'ready', ips: [] },
    image: { rootfs: { type: 'layers', diff_ids: [] } },
    rootfs: '/rootfs',
    user: { uid: 0, gid: 0, supplementalGroups: [], home: '/' },
    namespaces: {},
    podFiles: {},
    cgroupsPath: '/c',
    devices: [],
    limits: { ...noLimits, ...limits },
    ...more,
  }).process;
}

describe('the default HOME', () => {
  it('follows the variables of CDI devices', () => {
    const { env } = processOn({}, {}, { edits: [{ env: ['COLOUR=red'] }] });
    expect(env.slice(-2)).toEqual(['COLOUR=red', 'HOME=/']);
  });

  it('does not replace that of the image', () => {
    const image = { rootfs: { type: 'layers' as const, diff_ids: [] }, config: { Env: ['HOME=/srv', 'LANG=C'] } };
    expect(processOn({}, {}, { image }).env.slice(2)).toEqual(['HOME=/srv', 'LANG=C']);
  });
});

describe('on a machine that forbids something', () => {
  it.each([
    [-997, -1000, -997],
    [-997, 0, 0],
    [-997, -500, -500],
    [1000, 0, 1000],
  ])('a container that wants the OOM score %i where %i is the lowest gets %i', (wanted, oomScoreMin, score) => {
    const linux = { resources: { oomScoreAdj: BigInt(wanted) } };
    expect(processOn({ oomScoreMin }, linux).oomScoreAdj).toBe(score);
  });

  it('a privileged container gets the devices that cgroup v1 allows the node', () => {
    const rules = (list: string) => ociResources(undefined, { devices: parseDeviceList(list) }, true).devices;
    expect(rules('a *:* rwm\n')).toEqual([{ allow: true, access: 'rwm' }]);
    expect(rules('c *:* m\nb 7:* rwm\nc 1:0 rw\n')).toEqual([
      { allow: false, access: 'rwm' },
      { allow: true, type: 'c', access: 'm' },
      { allow: true, type: 'b', major: 7, access: 'rwm' },
      { allow: true, type: 'c', major: 1, minor: 0, access: 'rw' },
    ]);
  });

  it('a container gets the capabilities that there are, and is told of one that it names in vain', () => {
    const some = capabilities.filter((name) => name !== 'SYS_RESOURCE' && name !== 'MKNOD');
    const names = (securityContext: Asked['securityContext']) =>
      (processOn({ capabilities: some }, { securityContext }).capabilities as { bounding: string[] }).bounding;
    expect(names({ privileged: true })).toEqual(some.map((name) => `CAP_${name}`));
    expect(names({ capabilities: { addCapabilities: ['ALL'], dropCapabilities: ['CHOWN'] } })).toHaveLength(38);
    expect(names({})).not.toContain('CAP_MKNOD');
    expect(names({ capabilities: { addCapabilities: ['net_admin'], dropCapabilities: ['ALL'] } })).toEqual([
      'CAP_NET_ADMIN',
    ]);
    expect(() => names({ capabilities: { addCapabilities: ['CAP_SYS_RESOURCE'], dropCapabilities: [] } })).toThrow(
      'not to be had here: SYS_RESOURCE',
    );
  });

  it('a memory limit leaves out swap that is not counted', () => {
    const resources = LinuxContainerResources.fromPartial({ memoryLimitInBytes: 1024n });
    expect(ociResources(resources, { countsSwap: true }).memory).toEqual({ limit: 1024, swap: 1024 });
    expect(ociResources(resources, { countsSwap: false }).memory).toEqual({ limit: 1024, swap: undefined });
  });
});
