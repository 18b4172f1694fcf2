import { randomBytes } from 'node:crypto';
import {
  currentState,
  dropLeafCertificates,
  type LiveFiles,
  type Logins,
  loginsOf,
  type Passwords,
  recordLogins,
  writtenReplicas,
} from '@orrery/deploy';
import { errorMessage, type Milliseconds } from '@orrery/runtime';
import { isService } from '../../drivers/deployment/deployed-units.ts';
import { type DeployedInstance, DeploymentLink } from '../../drivers/deployment/deployment-link.driver.ts';
import { CommandError, type Terminal } from '../../terminal/terminal.ts';

/** A kubelet may take more than a minute to update a volume. */
const reloadTimeout: Milliseconds = 180_000;
const askingInterval: Milliseconds = 1_000;

/**
 * `orrery deployment rotate`. NATS first accepts both the old and the new passwords, then the services get the new ones, and then NATS rejects the old
 * ones. The directory records a step only when the one before is in force, so it can be applied at any time, and a second run goes on.
 */
export async function rotate(directory: string, terminal: Terminal): Promise<void> {
  const state = currentState(directory);
  await using link = await DeploymentLink.open(directory);
  const deployed = (name: string) => name !== 'node-host' && link.instances.some(({ component }) => component === name);
  await link.platform.live?.mustBeTakenBy([...writtenReplicas(directory).keys()].filter(deployed));
  const { inUse, alsoAccepted } = loginsOf(state);
  if (alsoAccepted === undefined) await dropLeafCertificates(directory);
  else terminal.note('continuing the rotation that was interrupted');
  const step = async (logins: Logins) => {
    const files = await recordLogins(directory, logins);
    await link.platform.live?.deliver(files);
    return files;
  };
  const hasOwnNats = Boolean(state.flags['nats-url']);
  try {
    if (hasOwnNats) await untilServicesHave(directory, await step({ inUse }));
    else await replacePasswords(directory, inUse, alsoAccepted, step, terminal);
  } catch (cause) {
    throw new CommandError(`${errorMessage(cause)}\nthe rotation is not complete: repeat this command`, { cause });
  }
  const what = hasOwnNats ? 'leaf certificates' : 'NATS passwords and leaf certificates';
  terminal.result({ directory }, `the deployment has new ${what}, and so has the kubeconfig in ${directory}`);
}

async function replacePasswords(
  directory: string,
  inUse: Passwords,
  other: Passwords = { generation: inUse.generation + 1, key: randomBytes(32).toString('hex') },
  step: (logins: Logins) => Promise<LiveFiles>,
  terminal: Terminal,
): Promise<void> {
  const [old, next] = other.generation > inUse.generation ? [inUse, other] : [other, inUse];
  if (inUse === old) {
    await step({ inUse: old, alsoAccepted: next });
    await untilNats(directory, 'accepts', next);
    terminal.note('NATS accepts the new passwords');
  }
  await untilServicesHave(directory, await step({ inUse: next, alsoAccepted: old }));
  terminal.note('the services have the new passwords');
  await step({ inUse: next });
  await untilNats(directory, 'rejects', old);
}

/** A server that does not run will start with the new files. */
async function untilNats(directory: string, verb: 'accepts' | 'rejects', passwords: Passwords): Promise<void> {
  await using link = await DeploymentLink.open(directory);
  const { clock, timers } = link.host;
  const deadline = clock.monotonic() + reloadTimeout;
  for (const server of link.running('nats'))
    while ((await link.accepts(server, passwords)) !== (verb === 'accepts')) {
      if (clock.monotonic() > deadline)
        throw new CommandError(`${server.unit} has not reloaded its passwords; see orrery logs nats ${link.flag}`);
      await timers.sleep(askingInterval);
    }
}

async function untilServicesHave(directory: string, files: LiveFiles): Promise<void> {
  await using link = await DeploymentLink.open(directory);
  const running = link.instances.filter((one) => isService(one) && one.state === 'running');
  const wait = async (one: DeployedInstance) => {
    await link.platform.live?.untilDelivered(one, files).catch((cause: unknown) => {
      throw new CommandError(`${one.replica} lacks its new credentials: ${errorMessage(cause)}`, { cause });
    });
  };
  // The containers of a pod share their files. One at a time, because each starts Node.
  for (const one of new Map(running.map((one) => [one.id, one])).values()) await wait(one);
}
