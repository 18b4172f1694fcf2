import { expect, it } from '@jest/globals';
import { eventually } from '../../support/eventually.ts';
import { succeeded } from '../../support/orrery-command.ts';
import { webPod } from '../../support/web.fixture.ts';
import type { ThreeHosts } from './three-hosts.ts';

/** They run on the server that has joined. */
export function commandCases({ first, second, worker }: ThreeHosts): void {
  const orrery = async (...args: string[]) => succeeded(await second.orrery(...args));
  const nodes = [second, first, worker].map(({ nodeName }) => nodeName);

  it("stop a worker's instance, which status and why then report [long]", async () => {
    const instance = `volume-provisioner-${worker.nodeName}`;
    await orrery('stop', instance);
    const [status, why] = await Promise.all([second.orrery('status', '--check', '--json'), second.orrery('why')]);
    await orrery('start', instance);

    const units: { host: string }[] = JSON.parse(status.stdout);
    expect([...new Set(units.map(({ host }) => host))]).toEqual(nodes);
    expect(status).toMatchObject({ exitCode: 1, stderr: expect.stringContaining(instance) });
    expect(why.stdout).toContain(`(${instance}) is stopped`);
  });

  it('print and search the logs of every host', async () => {
    for (const output of await Promise.all([orrery('logs', 'kubelet'), orrery('logs', '--search=service started')]))
      for (const node of nodes) expect(output).toContain(`kubelet-${node} service started`);
  });

  it('name an unreachable host, which gets the image that it has missed [long]', async () => {
    const rule = 'INPUT -p tcp --dport 6451 -j REJECT --reject-with tcp-reset';
    await worker.shell(`iptables -I ${rule}`);
    const [status, build, fault] = await Promise.all([
      second.orrery('status'),
      second.orrery('image', 'build', 'missed:1'),
      second.orrery('chaos', 'inject', 'memory', 'service=kube-proxy', 'megabytes=1', 'duration=100ms'),
    ]).finally(() => worker.shell(`iptables -D ${rule}`));

    expect(status.stdout).toContain(`worker ${worker.nodeName} (${worker.address}) is unreachable`);
    expect(build.stderr).toContain(`${worker.nodeName} was missed`);
    expect(fault.stdout).toContain(`kube-proxy-${first.nodeName}`);
    expect(fault.stderr).toContain(`fewer targets than it selected: ${worker.nodeName} is unreachable`);
    await worker.shell('timeout 60 sh -c "until ls .orrery/images/*missed*; do sleep 0.2; done"');
    await eventually('all nodes have the image', async () =>
      new RegExp(`missed:1 .* ${nodes}`).test(await orrery('image', 'list')),
    );
    succeeded(await first.orrery('image', 'remove', 'missed:1'));
    expect(await orrery('image', 'list')).not.toContain('missed:1');
  });

  it("strike a worker's container, and its kubelet's requests [long]", async () => {
    await second.apply(webPod('struck', worker.nodeName));
    await second.kubectl('wait', '--for=condition=Ready', 'pod/struck', '--timeout=60s');
    const kubelet = `kubelet-${worker.nodeName}`;
    const failing = second.shell(
      `echo $$ > fault.pid; exec orrery chaos inject api-error instance=${kubelet} resource=pods duration=1m`,
    );
    await eventually('the fault is active', async () => (await orrery('chaos', 'list')).includes(kubelet));

    await orrery('chaos', 'inject', 'kill', 'pod=struck', 'container=*');

    await eventually(
      'a status update has failed',
      async () => JSON.parse(await orrery('chaos', 'list', '--json')).faults[0].strikes > 0,
    );
    await second.shell('kill -INT "$(cat fault.pid)"; rm fault.pid');
    await failing;
    await second.kubectl('delete', 'pod/struck', '--grace-period=1', '--wait=false');
  });
}
