/** Its label `app` is its name, and its container is `main`. */
export function pod(name: string, container: object = {}, spec: object = {}, script: Record<string, string> = {}) {
  const annotations = Object.entries(script).map(([key, value]) => [`simulation.orrery.dev/main.${key}`, value]);
  return {
    apiVersion: 'v1',
    kind: 'Pod',
    metadata: { name, labels: { app: name }, annotations: Object.fromEntries(annotations) },
    spec: { containers: [{ name: 'main', image: 'app:1', ...container }], ...spec },
  };
}

export function shell(script: string) {
  return { command: ['sh', '-ec', script] };
}

/** Its one pod has the label `app` with its name. */
export function job(name: string, script: string, spec: object = {}, container: object = {}) {
  const template = templateOf(name, { ...shell(script), ...container }, { restartPolicy: 'Never', ...spec });
  return { apiVersion: 'batch/v1', kind: 'Job', metadata: { name }, spec: { backoffLimit: 0, template } };
}

export function workload(kind: string, name: string, spec: object = {}) {
  const own = { selector: { matchLabels: { app: name } }, template: templateOf(name), ...spec };
  return { apiVersion: 'apps/v1', kind, metadata: { name }, spec: own };
}

export function templateOf(name: string, container: object = {}, spec: object = {}) {
  return { metadata: { labels: { app: name } }, spec: pod(name, container, spec).spec };
}

/** Port 80 leads to port 8080 of the pods with its name. */
export function service(name: string, spec: object = {}) {
  const own = { selector: { app: name }, ports: [{ port: 80, targetPort: 8080 }], ...spec };
  return { apiVersion: 'v1', kind: 'Service', metadata: { name }, spec: own };
}

export function networkPolicy(app: string, spec: object) {
  const own = { podSelector: { matchLabels: { app } }, ...spec };
  return { apiVersion: 'networking.k8s.io/v1', kind: 'NetworkPolicy', metadata: { name: app }, spec: own };
}

export const onFirstNode = { nodeName: 'node-1' };
export const onSecondNode = { nodeName: 'node-2' };
