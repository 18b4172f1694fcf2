/** @needs nft, curl */
import { spawn } from 'node:child_process';
import { once } from 'node:events';
import { expect, it } from '@jest/globals';
import type { Service } from '@orrery/api/objects';
import { routedPorts } from '@orrery/api/routing';
import { inNetwork, systemProcesses } from '@orrery/runtime';
import { NodePrograms } from '../node-programs/node-programs.ts';
import { NftablesPlane } from './nftables-plane.ts';

const couldNotConnect = 7;

it('refuses the node at a cluster IP without endpoints that is its own address, as in ipvs mode', async () => {
  const setUp = 'ip link set lo up; ip address add 10.96.0.7/32 dev lo; echo ready; exec cat';
  const node = spawn('unshare', ['--net', 'sh', '-ec', setUp]);
  try {
    await once(node.stdout, 'data');
    const programs = new NodePrograms(systemProcesses, inNetwork(`/proc/${node.pid}/ns/net`));
    const plane = new NftablesPlane(programs, { clusterCidr: '10.244.0.0/16', picker: 'ipvs' });
    const service: unknown = {
      metadata: { namespace: 'default', name: 'web' },
      spec: { clusterIP: '10.96.0.7', ports: [{ port: 80, protocol: 'TCP' }] },
      status: {},
    };
    plane.set('web', routedPorts(service as Service, [], 'IPv4', { nodeName: 'here', zone: undefined }));
    await plane.commit();
    const { exitCode } = await programs.attempt(['curl', '--noproxy', '*', '--max-time', '10', 'http://10.96.0.7/']);
    expect(exitCode).toBe(couldNotConnect);
  } finally {
    node.stdin.end();
  }
});
