import type { Bus, Subjects } from '@orrery/bus';
import { encodeMessage, historyv1 } from '@orrery/proto';
import {
  type Host,
  type Logger,
  type Milliseconds,
  SystemClock,
  SystemTimers,
  type Timer,
  tryParseJson,
  withDeadline,
} from '@orrery/runtime';
import type { Operation, OperationLog, OperationReport } from '../operation.ts';
import { isOperation } from '../operations/operation-files.ts';

/** Real time, since that of the bus may be virtual and stand still. */
const timeoutMs: Milliseconds = 3_000;
const leaseDuration: Milliseconds = 30_000;

/** For a process without the recorder's disk. It needs an administrator's NATS permissions. */
export class RemoteOperationLog implements OperationLog {
  constructor(
    private readonly bus: Pick<Bus, 'request'>,
    private readonly subjects: Subjects,
    private readonly logger: Logger,
    private readonly real: Pick<Host, 'clock' | 'timers'> = { clock: new SystemClock(), timers: new SystemTimers() },
  ) {}

  keepAlive(renew: () => void): Timer {
    return this.real.timers.every(leaseDuration / 3, renew);
  }

  async report(report: OperationReport): Promise<Operation | undefined> {
    const leaseEndMs = report.isOver ? undefined : this.real.clock.now() + leaseDuration;
    const query = {
      method: historyv1.Query_Method.METHOD_REPORT_OPERATION,
      json: JSON.stringify({ ...report, leaseEndMs }),
    };
    try {
      const request = encodeMessage(historyv1.Query, historyv1.Query.fromPartial(query));
      const response = await withDeadline(this.real.timers, timeoutMs, (signal) =>
        this.bus.request(this.subjects.history(), request, { signal }),
      );
      const operation = tryParseJson(historyv1.QueryResponse.decode(response).json);
      return isOperation(operation) ? operation : undefined;
    } catch (error) {
      this.logger.info('an operation was not recorded', { kind: report.kind, error });
      return undefined;
    }
  }
}

/** The serving side. `undefined` where the request is another query. */
export async function respondToReport(request: Uint8Array, log: OperationLog): Promise<Uint8Array | undefined> {
  const { method, json } = historyv1.Query.decode(request);
  if (method !== historyv1.Query_Method.METHOD_REPORT_OPERATION) return undefined;
  const operation = await log.report({ ...(tryParseJson(json) as OperationReport) });
  const response = historyv1.QueryResponse.fromPartial({ json: JSON.stringify(operation) });
  return encodeMessage(historyv1.QueryResponse, response);
}
