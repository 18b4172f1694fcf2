import { NoResponderError, NotPermittedError, RequestTimeoutError } from '../bus-errors.ts';
import { isJetStreamError, type JetStreamApi } from '../nats/jet-stream-api.ts';
import type { NatsWire } from '../nats/nats-wire.ts';
import { jetStreamAdvice, payloadAdvice } from '../nats/server-settings.ts';
import type { Subjects } from '../subjects.ts';
import { accountStreams } from './account-streams.ts';
import { missingPermissions, type Operation } from './permission-probe.ts';

/** nats-server's default. */
const payloadBytesMin = 2 ** 20;
/** The registry log reserves half of it, and leaves the rest to users' events. */
const storageBytesPerReplica = 2 ** 30;

/** Of the registry log: for the control plane, and for the services of one node in processes of their own. */
const sharedConsumers = 200;
const consumersPerNode = 15;
/** Of each stream from nats-server 2.15, unless the account has a limit. Clients cannot see whether the server has another. */
const defaultConsumersMax = 1_000;

/** Sentences with the configuration to add. A cluster cannot run with `problems`. */
export interface AccountFindings {
  readonly problems: readonly string[];
  readonly warnings: readonly string[];
}

export interface CheckedAccount {
  readonly wire: NatsWire;
  readonly api: JetStreamApi;
  readonly subjects: Subjects;
  /** Unique, as one token of a subject. */
  readonly token: string;
  /** Raft's messages cross the bus, and cannot be split. */
  readonly isReplicated: boolean;
  /** The nodes whose services have their own connections. */
  readonly nodes: number;
}

/** A limit of -1 is none. An account with tiers has zeros here. */
interface AccountInfo {
  readonly limits: { readonly max_storage: number; readonly max_streams: number; readonly max_consumers: number };
}

/** Changes nothing on the server. Throws where JetStream is unavailable for the moment. */
export async function checkAccount(account: CheckedAccount): Promise<AccountFindings> {
  const { wire, api, subjects, token, isReplicated } = account;
  const problems: string[] = [];
  const warnings: string[] = [];
  const probe = async (operation: Operation) => {
    const missing = await missingPermissions(wire, operation, subjects, token);
    const list = missing.map((subject) => `"${subject}"`).join(', ');
    if (list) problems.push(`the user lacks permissions; add to them: ${operation} { allow: [${list}] }`);
    return missing;
  };
  const getsResponses = !(await probe('subscribe')).includes('_INBOX.>');
  const { max_payload: maxPayload = Number.POSITIVE_INFINITY, jetstream, cluster } = wire.connection.info ?? {};
  const advice = payloadAdvice(maxPayload);
  if (advice) (isReplicated || maxPayload < payloadBytesMin ? problems : warnings).push(advice);
  if (!jetstream && !cluster) problems.push(jetStreamAdvice);
  else if (getsResponses) {
    try {
      warnings.push(...limitWarnings(await api.call<AccountInfo>('$JS.API.INFO'), account));
      const { foreign } = await accountStreams(api, subjects);
      const overlap = `the stream ${foreign[0]} takes subjects of ${subjects.cluster}.>; give the cluster an account of its own`;
      // It would store the probes.
      if (foreign.length > 0) return { problems: [...problems, overlap], warnings };
    } catch (error) {
      if (!(error instanceof NotPermittedError)) problems.push(jetStreamProblem(error, jetstream === true));
    }
  }
  await probe('publish');
  return { problems, warnings };
}

function jetStreamProblem(error: unknown, runsOnServer: boolean): string {
  if (isJetStreamError(error, 'disabledForAccount'))
    return "JetStream is off for the user's account; add to the account: jetstream: enabled";
  const isSilent = error instanceof NoResponderError || error instanceof RequestTimeoutError;
  if (isJetStreamError(error, 'disabled') || (isSilent && !runsOnServer)) return jetStreamAdvice;
  throw error;
}

function limitWarnings({ limits }: AccountInfo, { wire, nodes }: CheckedAccount): string[] {
  const replicas = wire.isClustered ? 3 : 1;
  const consumers = sharedConsumers + nodes * consumersPerNode;
  const wanted = [
    ['max_file', limits.max_storage, replicas * storageBytesPerReplica, `${replicas}GB`],
    ['max_streams', limits.max_streams, 10, '10'],
    ['max_consumers', limits.max_consumers, consumers, String(consumers)],
  ] as const;
  const warnings = wanted
    .filter(([, limit, least]) => limit > 0 && limit < least)
    .map(
      ([name, limit, , text]) =>
        `the account's ${name} of ${limit} may be too low; set: jetstream { ${name}: ${text} }`,
    );
  const hasDefault = limits.max_consumers <= 0 && !/^2\.(\d|1[0-4])\./.test(wire.connection.info?.version ?? '');
  if (!hasDefault || consumers <= defaultConsumersMax) return warnings;
  const advice = `set in the account: jetstream { max_consumers: ${consumers} }`;
  return [...warnings, `${nodes} nodes may need more than the server's default of 1,000 consumers; ${advice}`];
}
