/** The pod has its own. A proxy would get the requests for the cluster's addresses. */
const hostOnlyVariable = /^(KUBECONFIG|HOME|USERPROFILE|TMPDIR|TMP|(https?|all)_proxy)$/i;

/** The variables of the host that an operator gets in its pod. */
export function inheritedEnv(env: NodeJS.ProcessEnv): Record<string, string> {
  const inherited = Object.entries(env).filter(([name, value]) => value !== undefined && !hostOnlyVariable.test(name));
  return Object.fromEntries(inherited) as Record<string, string>;
}
