/** @needs nats-server, kubectl, ps */
import { existsSync } from 'node:fs';
import { afterAll, expect, it } from '@jest/globals';
import { orreryScript, User } from '../support/command-user.ts';
import { withoutAddOns } from '../support/orrery-command.ts';

const user = new User();
afterAll(() => user.leave());

it.each(['--bus=nats', '--processes'])(
  'a cluster in the foreground with %s shows events and logs, and goes on Ctrl-C',
  async (mode) => {
    const up = user.start(
      orreryScript,
      'up',
      '--ephemeral',
      '--containers=simulated',
      '--storage-replicas=3',
      '--json',
      mode,
      ...withoutAddOns(),
    );
    const { data, kubeconfig } = JSON.parse(await up.prints(/\{.*\n/));
    const events = user.start(orreryScript, 'events', '-f', '--data', data);
    await events.prints(/following/);
    await user.run('kubectl', '--kubeconfig', kubeconfig, 'create', 'deployment', 'web', '--image=web');
    await events.prints(/→ api.system:kube-scheduler method=POST/);
    await events.prints(/→ raft.storage-\d .*term=\d/);
    await events.prints(/ADDED +pods default\/web/);
    const logs = user.start(orreryScript, 'logs', 'kubelet', '-f', '--tail=100', '--data', data);
    await logs.prints(/kubelet-node-1 service started/);

    const outcomes = await Promise.all([up.stop('SIGINT'), events.ended, logs.ended]);
    expect(outcomes).toMatchObject([{ exitCode: 0 }, { exitCode: 0 }, { exitCode: 0 }]);
    expect(existsSync(data)).toBe(false);
    expect(await user.run('ps', '-eo', 'args')).not.toContain(data);
  },
);
