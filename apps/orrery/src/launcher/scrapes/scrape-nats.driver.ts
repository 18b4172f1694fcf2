import { request } from 'node:http';
import { boundedRequest } from '@orrery/runtime/http';
import { type Jsz, natsMetrics, type Varz } from './nats-metrics.ts';

const bytesMax = 32 * 1024 * 1024;

/** The metrics of the NATS server whose monitoring endpoints are below this URL. */
export async function scrapeNats(url: string, signal: AbortSignal): Promise<string> {
  const read = async <T>(path: string): Promise<T> => {
    // Not the global agent, which may use the environment's proxy.
    const open = () => request(url + path, { signal, agent: false });
    const { status, text } = await boundedRequest({ open, bytesMax });
    if (status !== 200) throw new Error(`NATS responded to ${path} with ${status}`);
    return JSON.parse(text);
  };
  return natsMetrics(...(await Promise.all([read<Varz>('/varz'), read<Jsz>('/jsz?consumers=true')])));
}
