import { type ControlResource, controlGroup, controlKinds, controlVersion } from '@orrery/api/simulation';
import { type ClusterAccess, HttpsTransport, openResponse, wholeAnswer } from '@orrery/client';
import { SystemTimers } from '@orrery/runtime';

/** An operation sends nothing until it is done, and the cluster fails one that makes no progress. */
const silenceMaxMs = 3_600_000;

export interface ControlRequest {
  /** Default `POST`. */
  readonly method?: 'GET' | 'POST' | 'PUT' | 'DELETE';
  readonly name?: string;
  readonly spec?: object;
}

/** Sends a request to a cluster's control API, and returns the object's status. Its warnings and notices go to standard error. Throws `ApiError`. */
export async function requestControl<Status>(
  access: ClusterAccess,
  resource: ControlResource,
  { method = 'POST', name = '', spec }: ControlRequest,
): Promise<Status> {
  const apiVersion = `${controlGroup}/${controlVersion}`;
  const object = { apiVersion, kind: controlKinds[resource].kind, metadata: { name }, spec };
  const request = {
    method,
    path: `/apis/${apiVersion}/${resource}${method === 'POST' ? '' : `/${encodeURIComponent(name)}`}`,
    contentType: 'application/json',
    body: Buffer.from(spec ? JSON.stringify(object) : ''),
  };
  const transport = new HttpsTransport(access);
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
