import { randomUUID } from 'node:crypto';
import type { IncomingMessage, ServerResponse } from 'node:http';
import type { TLSSocket } from 'node:tls';
import { HttpsListener } from './https-listener.ts';
import type { ReadObject } from './test-namespace.ts';

const group = 'sky.example.com';
const groupVersion = `${group}/v1alpha1`;
const version = { groupVersion, version: 'v1alpha1' };
const resource = {
  name: 'comets',
  singularName: 'comet',
  namespaced: true,
  kind: 'Comet',
  verbs: ['create', 'delete', 'get', 'list'],
};
const apiGroup = { kind: 'APIGroup', apiVersion: 'v1', name: group, versions: [version], preferredVersion: version };
const documentPath = `/openapi/v3/apis/${groupVersion}`;
const openApi = { openapi: '3.0.0', info: { title: 'sample', version: 'v1alpha1' }, paths: {} };

const documents: Readonly<Record<string, object>> = {
  '/healthz': {},
  '/apis': { kind: 'APIGroupList', apiVersion: 'v1', groups: [apiGroup] },
  [`/apis/${group}`]: apiGroup,
  [`/apis/${groupVersion}`]: { kind: 'APIResourceList', apiVersion: 'v1', groupVersion, resources: [resource] },
  '/openapi/v2': { swagger: '2.0', info: openApi.info, paths: {}, definitions: {} },
  '/openapi/v3': { paths: { [`apis/${groupVersion}`]: { serverRelativeURL: `${documentPath}?hash=1` } } },
  [documentPath]: openApi,
};

/** An extension API server that stores comets, and accepts only users that the front proxy vouches for. */
export class SampleApiServer extends HttpsListener {
  /** By `<namespace>/<name>`. */
  private readonly comets = new Map<string, ReadObject>();
  private revision = 1;

  /** `frontProxyAuthority`: PEM of who signs the certificate of the API server that passes requests on. */
  static async start(serviceName: string, frontProxyAuthority: string): Promise<SampleApiServer> {
    const sample = new SampleApiServer(await HttpsListener.listen(serviceName, frontProxyAuthority));
    sample.server.on('request', (request, response) => void sample.answer(request, response));
    return sample;
  }

  private async answer(request: IncomingMessage, response: ServerResponse): Promise<void> {
    const body = Buffer.concat(await request.toArray()).toString('utf8');
    const [status, answer] = this.answered(request, body);
    response.writeHead(status, { 'content-type': 'application/json' });
    response.end(JSON.stringify(answer));
  }

  private answered({ url = '', method, headers, socket }: IncomingMessage, body: string): [number, object] {
    const [path = ''] = url.split('?');
    const document = documents[path];
    if (document !== undefined) return [200, document];
    if (!(socket as TLSSocket).authorized || headers['x-remote-user'] === undefined) return failure(401);
    const [, namespace, name] =
      /^\/apis\/sky\.example\.com\/v1alpha1\/namespaces\/([^/]+)\/comets(?:\/(.+))?$/.exec(path) ?? [];
    if (path === `/apis/${groupVersion}/comets`) return this.list();
    if (namespace === undefined) return failure(404);
    if (name !== undefined) return this.one(`${namespace}/${name}`, method);
    return method === 'POST' ? this.create(namespace, JSON.parse(body)) : this.list(namespace);
  }

  private create(namespace: string, comet: ReadObject): [number, object] {
    this.revision += 1;
    const uid = randomUUID();
    const metadata = { ...comet.metadata, namespace, uid, resourceVersion: `${this.revision}` };
    const created = { apiVersion: groupVersion, kind: 'Comet', spec: comet.spec ?? {}, metadata };
    this.comets.set(`${namespace}/${metadata.name}`, created);
    return [201, created];
  }

  private list(namespace?: string): [number, object] {
    const all = [...this.comets.values()];
    const items = all.filter(({ metadata }) => namespace === undefined || metadata.namespace === namespace);
    const metadata = { resourceVersion: `${this.revision}` };
    return [200, { apiVersion: groupVersion, kind: 'CometList', metadata, items }];
  }

  private one(key: string, method: string | undefined): [number, object] {
    const comet = this.comets.get(key);
    if (comet === undefined) return failure(404);
    if (method === 'DELETE') this.comets.delete(key);
    return [200, comet];
  }
}

function failure(code: number): [number, object] {
  const reason = code === 404 ? 'NotFound' : 'Unauthorized';
  return [code, { kind: 'Status', apiVersion: 'v1', metadata: {}, status: 'Failure', reason, code }];
}
