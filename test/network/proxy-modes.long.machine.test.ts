import { afterAll, beforeAll, describe, expect, it } from '@jest/globals';
import { succeeded } from '../support/orrery-command.ts';
import { retried, TestMachine } from '../support/test-machine.ts';
import { webPod, webService } from '../support/web.fixture.ts';

const machine = new TestMachine();
const proxy = machine.orreryCommand[1]?.replace('bin/orrery.js', 'dist/programs/kube-proxy.js') ?? '';

beforeAll(() => machine.start());
afterAll(() => machine.remove());

/** Runs a script beside a proxy that works as on another Kubernetes, and kills that afterwards. Its log is `$HOME/log`. */
function besideProxy(mode: string, script: string, before = ''): Promise<string> {
  return machine.shell(
    `trap 'kill -9 $(jobs -p); wait' EXIT
    ${before}
    "$@" --kubeconfig "$KUBECONFIG" --hostname-override node-1 --cluster-cidr 10.244.0.0/16 > "$HOME/log" 2>&1 &
    ${retried(`[ "$(curl -s 127.0.0.1:10249/proxyMode)" = ${mode} ]`)}
    ${script}`,
    ...[process.execPath, proxy, '--proxy-mode', mode],
  );
}

describe('kube-proxy as a program of its own [ordered]', () => {
  const fetch = retried('curl -fs --max-time 1 10.96.0.81');
  const rules = async () => [
    ...new Set((await machine.shell('nft list tables; iptables-save')).match(/kube-proxy|KUBE/g)),
  ];

  beforeAll(async () => {
    await machine.up('--without', 'kube-proxy');
    await machine.apply(webPod('one', 'node-1'), webService('one', 'one', 81));
  });

  it.each([
    ['userspace', 'KUBE'],
    ['nftables', 'kube-proxy'],
    ['iptables', 'KUBE'],
  ])('takes over in the mode %s, and removes the rules of the one before', async (mode, sign) => {
    expect(await besideProxy(mode, `${fetch}; curl -fs 127.0.0.1:10256/healthz`)).toMatch(/^one\n.*"healthy":true/);
    expect(await rules()).toEqual([sign]);
  });

  it('serves its metrics on loopback only', async () => {
    const seen = await besideProxy('iptables', 'ss -Hltn sport 10249; curl -fs 127.0.0.1:10249/metrics');
    expect(seen.match(/\S+:10249/g)).toEqual(['127.0.0.1:10249']);
    expect(seen).toContain('kubeproxy_sync_proxy_rules_duration_seconds_count{ip_family="IPv4"}');
  });

  it('serves though its health port is taken, and its rules outlast it', async () => {
    const occupy = `busybox httpd -f -p 127.0.0.1:10256 & ${retried('curl -so /dev/null 127.0.0.1:10256')}`;
    expect(await besideProxy('nftables', retried('grep "port not opened" "$HOME/log"'), occupy)).toContain('10256');
    expect(await machine.shell(fetch)).toBe('one');
  });

  it('has its rules removed by orrery down', async () => {
    succeeded(await machine.orrery('down'));
    expect(await rules()).toEqual([]);
  });
});
