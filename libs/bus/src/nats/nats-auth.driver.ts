import { readFileSync } from 'node:fs';
import { type Authenticator, jwtAuthenticator, nkeyAuthenticator } from '@nats-io/nats-core';
import { decodeText } from '@orrery/runtime';
import type { NatsAuth } from './nats-auth.ts';
import { NatsSetupError } from './nats-setup-error.ts';

/** Throws `NatsSetupError` at once for a file that cannot be used. */
export function natsAuthenticator(auth: NatsAuth): Authenticator {
  let current = readCredentials(auth);
  return (nonce) => {
    try {
      current = readCredentials(auth);
    } catch (error) {
      // A file that is being replaced: an error here would close the connection for good.
      if (!(error instanceof NatsSetupError)) throw error;
    }
    return current(nonce);
  };
}

function readCredentials({ credsFile, nkeyFile, tokenFile, user, passwordFile }: NatsAuth): Authenticator {
  if (credsFile) return jwtAuthenticator(lineOf(credsFile, /^\s*(eyJ[\w.-]+)\s*$/m, 'a user JWT'), seedIn(credsFile));
  if (nkeyFile) return nkeyAuthenticator(seedIn(nkeyFile));
  const oneLine = /^\s*(\S(?:.*\S)?)\s*$/;
  const token = tokenFile && lineOf(tokenFile, oneLine, 'a token as its only line');
  if (token) return () => ({ auth_token: token });
  const pass = passwordFile && lineOf(passwordFile, oneLine, 'a password as its only line');
  return () => (user === undefined ? undefined : { user, pass });
}

function seedIn(file: string): Uint8Array {
  const seed = Buffer.from(lineOf(file, /^\s*(SU[A-Z2-7]+)\s*$/m, "a user's NKey seed, which starts with SU"));
  try {
    nkeyAuthenticator(seed)();
  } catch (cause) {
    throw new NatsSetupError(`the NKey seed in ${file} is damaged`, { cause });
  }
  return seed;
}

function lineOf(file: string, pattern: RegExp, wanted: string): string {
  let text: string;
  try {
    text = decodeText(readFileSync(file));
  } catch (cause) {
    throw new NatsSetupError(`cannot read the NATS credentials in ${file}: ${Object(cause).code}`, { cause });
  }
  const [, found] = pattern.exec(text) ?? [];
  if (found === undefined) throw new NatsSetupError(`${file} must contain ${wanted}`);
  return found;
}
