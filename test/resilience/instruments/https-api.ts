import { HttpsTransport, readKubeconfigFile, wholeAnswer } from '@orrery/client';
import { type Api, contentTypeOf, parsed } from './subject.ts';

/** Calls `use` with the API of a kubeconfig file. */
export async function withApi<T>(kubeconfig: string, use: (api: Api) => Promise<T>): Promise<T> {
  const transport = new HttpsTransport(readKubeconfigFile(kubeconfig));
  try {
    return await use(async (method, path, object) => {
      const request = {
        method,
        path,
        contentType: contentTypeOf(method),
        body: Buffer.from(object ? JSON.stringify(object) : ''),
      };
      const { status, body } = await wholeAnswer(await transport.open(request, { silenceMaxMs: 90_000 }));
      return parsed(status, Buffer.from(body).toString());
    });
  } finally {
    transport.close();
  }
}

/** `changed` resolves at the next change of a ConfigMap, or when the server is gone. */
export async function watchConfigMaps(kubeconfig: string): Promise<{ changed: Promise<unknown> }> {
  const { metadata } = await withApi(kubeconfig, (api) => api('GET', '/api/v1/configmaps'));
  const transport = new HttpsTransport(readKubeconfigFile(kubeconfig));
  const path = `/api/v1/configmaps?watch=true&resourceVersion=${metadata.resourceVersion}`;
  const { body } = await transport.open(
    { method: 'GET', path, contentType: '', body: Buffer.alloc(0) },
    { silenceMaxMs: 300_000 },
  );
  return { changed: Promise.allSettled([body[Symbol.asyncIterator]().next()]).then(() => transport.close()) };
}
