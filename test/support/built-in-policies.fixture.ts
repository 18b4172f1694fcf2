import { retried, type TestMachine, unanswered } from './test-machine.ts';

const system = { namespaceSelector: { matchLabels: { 'kubernetes.io/metadata.name': 'kube-system' } } };
const kubeDns = { ...system, podSelector: { matchLabels: { 'k8s-app': 'kube-dns' } } };
const controller = { ...system, podSelector: { matchLabels: { component: 'ingress-controller' } } };
const port53 = ['UDP', 'TCP'].map((protocol) => ({ protocol, port: 53 }));
const lookUp = 'timeout 1 nslookup -type=a kubernetes.default.svc.cluster.local >/dev/null';

/** The policy `closed` for all pods of a namespace: nothing in and nothing out, but for `rules`. */
export function closedPolicy(namespace: string, rules: object = {}): object {
  const spec = { podSelector: {}, policyTypes: ['Ingress', 'Egress'], ...rules };
  return { apiVersion: 'networking.k8s.io/v1', kind: 'NetworkPolicy', metadata: { namespace, name: 'closed' }, spec };
}

/** Throws unless policies close and open cluster DNS and the ingress controller for `pod`, and for the pods behind the Ingress of that name. */
export async function checkBuiltInPolicies(
  machine: TestMachine,
  { namespace, pod, ingress }: Record<'namespace' | 'pod' | 'ingress', string>,
): Promise<void> {
  const kubectl = (...args: string[]) => machine.kubectl('-n', namespace, ...args);
  const inPod = (script: string) => kubectl('exec', pod, '--', 'sh', '-ec', script);
  const allow = (rules: object) => machine.apply(closedPolicy(namespace, rules));
  await kubectl('wait', '--for=jsonpath={.status.loadBalancer.ingress[0].ip}', `ingress/${ingress}`);
  const address = await kubectl('get', 'ingress', ingress, '-o', 'jsonpath={..ip}');

  await allow({});
  await machine.shell(retried('curl -s --max-time 1 "$1" | grep NetworkPolicy'), address);
  await inPod(`${retried(`! ${lookUp}`)}; ${unanswered(address)} || exit 1`);

  await allow({
    ingress: [{ from: [controller], ports: [{ port: 'http' }] }],
    egress: [{ to: [kubeDns], ports: port53 }],
  });
  await machine.fetch(address);
  await inPod(`${retried(lookUp)}; ${unanswered(address)} || exit 1`);

  await allow({
    ingress: [{ from: [system] }],
    egress: [{ ports: port53 }, { to: [controller], ports: [{ port: 80 }] }],
  });
  await inPod(`${retried(`timeout 1 wget -qO /dev/null ${address}`)}; ${lookUp}`);
  await kubectl('delete', 'networkpolicy', 'closed');
}
