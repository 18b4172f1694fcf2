import { type AccountOwner, NatsAccount, type NatsBusOptions, NatsSetupError, type Subjects } from '@orrery/bus';

/** For a deployed service, which has no launcher to check and claim the user's NATS account. False, with the reason in the log, where it must not start. */
export async function joinAccount(options: NatsBusOptions, subjects: Subjects, owner: AccountOwner): Promise<boolean> {
  let account: NatsAccount | undefined;
  try {
    account = await NatsAccount.connect(options, subjects);
    // A deployment's storage can be scaled at any time.
    for (const warning of [...(await account.check(true)), ...(await account.claim(owner))])
      options.logger.warn(warning);
    return true;
  } catch (error) {
    if (!(error instanceof NatsSetupError)) throw error;
    options.logger.error(error.message);
    return false;
  } finally {
    await account?.close();
  }
}
