import { type ControlResource, controlGroup, controlKinds, controlVersion } from '@orrery/api/simulation';
import { HttpsTransport, openResponse, readKubeconfigFile, wholeAnswer } from '@orrery/client';
import { SystemTimers } from '@orrery/runtime';

/** An operation sends nothing until it is done, and the cluster fails one that makes no progress. */
const silenceMaxMs = 3_600_000;

/** Creates an object of the control API, and returns its status. Its warnings and notices go to standard error. Throws `ApiError`. */
export async function createControlObject<Status>(
  kubeconfig: string,
  resource: ControlResource,
  spec: object,
  name = '',
): Promise<Status> {
  const apiVersion = `${controlGroup}/${controlVersion}`;
  const body = Buffer.from(JSON.stringify({ apiVersion, kind: controlKinds[resource].kind, metadata: { name }, spec }));
  const request = {
    method: 'POST',
    path: `/apis/${apiVersion}/${resource}`,
    contentType: 'application/json',
    body,
  } as const;
  const transport = new HttpsTransport(readKubeconfigFile(kubeconfig));
  try {
    const response = await wholeAnswer(await openResponse(transport, request, new SystemTimers(), { silenceMaxMs }));
    const { status } = JSON.parse(Buffer.from(response.body).toString());
    for (const remark of [status.warnings ?? [], status.notices ?? []].flat())
      process.stderr.write(`orrery: ${remark}\n`);
    return status;
  } finally {
    transport.close();
  }
}
