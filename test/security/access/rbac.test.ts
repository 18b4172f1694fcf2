/** @needs kubectl */
import { afterAll, beforeAll, describe, expect, it } from '@jest/globals';
import { HttpsCluster } from '../../support/https-cluster.ts';

/** Roles and bindings, as `kubectl` sees and uses them. */
describe('roles and their bindings', () => {
  let cluster: HttpsCluster;
  const kubectl = (args: string, input?: string) => cluster.kubectl(args.split(' '), input);
  const canI = async (question: string, user: string) =>
    (await kubectl(`auth can-i ${question} --as=${user}`)).stdout.trim();

  beforeAll(async () => {
    cluster = await HttpsCluster.start();
    await cluster.kubectlOk('create namespace team');
  });
  afterAll(() => cluster.stop());

  it('are there from the start, with what upstream gives components and people', async () => {
    const names = async (resource: string) => (await cluster.kubectlOk(`get ${resource} -A -o name`)).split('\n');
    expect(await names('clusterroles')).toEqual(
      expect.arrayContaining([
        'clusterrole.rbac.authorization.k8s.io/cluster-admin',
        'clusterrole.rbac.authorization.k8s.io/system:controller:deployment-controller',
      ]),
    );
    expect(await names('rolebindings')).toContain(
      'rolebinding.rbac.authorization.k8s.io/system::extension-apiserver-authentication-reader',
    );
    expect((await kubectl('get --raw /healthz --as=system:anonymous')).stdout).toBe('ok');
    expect((await kubectl('get --raw /metrics --as=system:anonymous')).stderr).toContain(
      'User "system:anonymous" cannot get path "/metrics"',
    );
  });

  it('allow what a rule says in the namespace of the binding, and nothing else', async () => {
    await cluster.kubectlOk('create role reader -n team --verb=get --verb=list --resource=pods,pods/log');
    await cluster.kubectlOk('create rolebinding jane-reads -n team --role=reader --user=jane');
    expect(await canI('list pods -n team', 'jane')).toBe('yes');
    expect(await canI('get pods --subresource=log -n team', 'jane')).toBe('yes');
    expect(await canI('get pods --subresource=exec -n team', 'jane')).toBe('no');
    expect(await canI('list pods -n default', 'jane')).toBe('no');
    expect((await kubectl('get pods -n team --as=jane')).exitCode).toBe(0);
    const refused = await kubectl('get secrets -n team --as=jane');
    expect(refused.stderr.trim()).toBe(
      'Error from server (Forbidden): secrets is forbidden: User "jane" cannot list resource "secrets" in API group "" in the namespace "team"',
    );
    const rules = await cluster.kubectlOk('auth can-i --list -n team --as=jane');
    expect(rules).toMatch(/pods\/log +\[\] +\[\] +\[get list\]/);
    expect(rules).toContain('selfsubjectaccessreviews.authorization.k8s.io');
  });

  it('hold for groups and service accounts, and end with the binding', async () => {
    await cluster.kubectlOk('create clusterrolebinding robots --clusterrole=cluster-admin --serviceaccount=team:robot');
    const robot = 'system:serviceaccount:team:robot';
    expect(await canI('delete nodes', robot)).toBe('yes');
    await cluster.kubectlOk('delete clusterrolebinding robots');
    expect(await canI('delete nodes', robot)).toBe('no');
    await cluster.kubectlOk('create clusterrolebinding testers --clusterrole=system:monitoring --group=testers');
    expect(await canI('get /metrics --as-group=testers', 'joe')).toBe('yes');
  });

  it('name the role that a binding lacks', async () => {
    await cluster.kubectlOk('create rolebinding dangling -n team --clusterrole=no-such-role --user=kim');
    const { stdout } = await kubectl('auth can-i get pods -n team --as=kim');
    expect(stdout).toContain('no - RBAC: clusterrole.rbac.authorization.k8s.io "no-such-role" not found');
  });

  it('cannot be used to gain more than one has', async () => {
    await cluster.kubectlOk(
      'create clusterrole manager --verb=create --verb=get --resource=roles.rbac.authorization.k8s.io,rolebindings.rbac.authorization.k8s.io',
    );
    await cluster.kubectlOk('create rolebinding kay-manages -n team --clusterrole=manager --user=kay');
    const role = await kubectl('create role greedy -n team --verb=get --verb=list --resource=secrets --as=kay');
    expect(role.stderr).toContain(
      'roles.rbac.authorization.k8s.io "greedy" is forbidden: user "kay" (groups=["system:authenticated"]) is attempting to grant RBAC permissions not currently held:\n{APIGroups:[""], Resources:["secrets"], Verbs:["get" "list"]}',
    );
    const binding = await kubectl(
      'create rolebinding greedy -n team --clusterrole=system:node-proxier --user=kay --as=kay',
    );
    expect(binding.stderr).toContain('is attempting to grant RBAC permissions not currently held');
    expect(
      (await kubectl('create role modest -n team --verb=get --resource=roles.rbac.authorization.k8s.io --as=kay'))
        .exitCode,
    ).toBe(0);
    await cluster.kubectlOk('create role binder -n team --verb=bind --resource=clusterroles --resource-name=view');
    await cluster.kubectlOk('create rolebinding kay-binds -n team --role=binder --user=kay');
    expect(
      (await kubectl('create rolebinding viewers -n team --clusterrole=view --group=viewers --as=kay')).exitCode,
    ).toBe(0);
  });

  it('keep what somebody has added to them over a restart, and regain what is missing', async () => {
    await cluster.kubectlOk(
      'patch clusterrolebinding system:basic-user --type=json -p [{"op":"replace","path":"/subjects","value":[{"kind":"User","name":"ann","apiGroup":"rbac.authorization.k8s.io"}]}]',
    );
    await cluster.kubectlOk(
      'annotate clusterrole system:discovery rbac.authorization.kubernetes.io/autoupdate=false --overwrite',
    );
    await cluster.kubectlOk('patch clusterrole system:discovery --type=merge -p {"rules":[]}');
    await cluster.restartApiServer();
    const subjects = await cluster.kubectlOk(
      'get clusterrolebinding system:basic-user -o jsonpath={.subjects[*].name}',
    );
    expect(subjects).toBe('ann system:authenticated');
    expect(await cluster.kubectlOk('get clusterrole system:discovery -o jsonpath={.rules[*].verbs}')).toBe('');
  });
});
