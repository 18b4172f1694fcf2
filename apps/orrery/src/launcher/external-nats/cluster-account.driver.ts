import { existsSync, readFileSync, realpathSync } from 'node:fs';
import { hostname } from 'node:os';
import { join } from 'node:path';
import { type AccountOwner, NatsAccount, Subjects } from '@orrery/bus';
import { clusterName, natsAccessOf, parseNatsUrl } from '@orrery/cluster/basics';
import { createLogger, errorMessage, FileDisk, type Host, systemHost } from '@orrery/runtime';

/** In the data directory, and in no backup or fork: those are other clusters. */
const ownerFile = 'nats-owner';
/** Unlike a server of our own, this one should be running already. */
const connectTimeoutMs = 5_000;

interface AccountUse {
  readonly natsUrl: string;
  readonly isReplicated: boolean;
  /** The nodes whose services have their own connections. */
  readonly nodes: number;
  /** The cluster runs already, under the launcher that this one replaces. */
  readonly takesOver: boolean;
}

/** Checks the account of `--nats-url`, and claims it for the cluster in `root`. Throws `NatsSetupError`. */
export async function occupyAccount(
  root: string,
  { natsUrl, isReplicated, nodes, takesOver }: AccountUse,
  host: Host,
): Promise<{ account: NatsAccount; warnings: string[] }> {
  const account = await connect(natsUrl, host);
  try {
    const warnings = [...(await account.check(isReplicated, nodes))];
    if (!takesOver) await account.mustBeIdle();
    if (!existsSync(join(root, ownerFile)))
      await new FileDisk(root).writeFile(ownerFile, Buffer.from(host.ids.suffix(20)));
    warnings.push(...(await account.claim(ownerOf(root), { isAlone: true })));
    await account.occupy(ownerOf(root));
    return { account, warnings };
  } catch (error) {
    await account.close();
    throw error;
  }
}

/** Deletes the streams of a stopped cluster whose directory is about to be removed. The result says what is left, if anything is. */
export async function releaseAccount(root: string, natsUrl: string): Promise<string | undefined> {
  const left = (reason: string) =>
    `the cluster's streams stay on your NATS, where nats stream rm deletes them: ${reason}`;
  let account: NatsAccount | undefined;
  try {
    account = await connect(natsUrl, systemHost({ dataFolder: root, logger: createLogger({ level: 'error' }) }));
    await account.mustBeIdle();
    return (await account.release(ownerOf(root))) ? undefined : left('the account is not claimed for this directory');
  } catch (error) {
    return left(errorMessage(error));
  } finally {
    await account?.close();
  }
}

function connect(natsUrl: string, host: Host): Promise<NatsAccount> {
  const access = natsAccessOf(parseNatsUrl(natsUrl));
  return NatsAccount.connect({ ...host, ...access, user: 'orrery', connectTimeoutMs }, new Subjects(clusterName));
}

function ownerOf(root: string): AccountOwner {
  return { id: readFileSync(join(root, ownerFile), 'utf8').trim(), place: `${hostname()}:${realpathSync(root)}` };
}
