import { decodeText } from '@orrery/runtime';
import { acceptedForApi } from '../api-audiences.ts';
import type { TokenAuthenticator, TokenVerdict } from '../token-authenticator.ts';
import type { UserInfo } from '../user-info.ts';
import { CsvError, csvRecords } from './csv-records.ts';

/** A file of `--token-auth-file`. */
export interface TokenFileSource {
  /** For messages. */
  readonly path: string;
  /** CSV: token, user name, uid, and in one field the groups, with commas between them. */
  readonly content: Uint8Array | string;
}

/** A token file cannot be read; the message names it. */
export class TokenFileError extends Error {
  override readonly name = 'TokenFileError';
}

const columnsMin = 3;

/** Knows the tokens of a file, which is read once. */
export class TokenFile implements TokenAuthenticator {
  private constructor(
    private readonly users: ReadonlyMap<string, UserInfo>,
    private readonly apiAudiences: readonly string[],
  ) {}

  /** Throws `TokenFileError`. `warn` is told of records that count for nothing. */
  static read(source: TokenFileSource, apiAudiences: readonly string[], warn: (problem: string) => void): TokenFile {
    return new TokenFile(usersOf(source, warn), apiAudiences);
  }

  authenticate(token: string, audiences: readonly string[]): TokenVerdict {
    const user = this.users.get(token);
    return user && acceptedForApi(user, this.apiAudiences, audiences);
  }
}

function usersOf(source: TokenFileSource, warn: (problem: string) => void): Map<string, UserInfo> {
  const { path } = source;
  const users = new Map<string, UserInfo>();
  for (const [index, record] of recordsOf(source).entries()) {
    const [token = '', name = '', uid = '', groups] = record;
    if (record.length < columnsMin) {
      const columns = 'must have at least 3 columns (token, user name, user uid)';
      throw new TokenFileError(`token file '${path}' ${columns}, found ${record.length}`);
    }
    const found = token === '' ? 'empty' : users.has(token) ? 'duplicate' : undefined;
    if (found !== undefined) {
      warn(`${found} token has been found in token file '${path}', record number '${index + 1}'`);
    }
    if (token === '') continue;
    users.set(token, { name, ...(uid !== '' && { uid }), groups: groups === undefined ? [] : groups.split(',') });
  }
  return users;
}

function recordsOf({ path, content }: TokenFileSource): string[][] {
  try {
    return csvRecords(textOf(content));
  } catch (cause) {
    if (!(cause instanceof CsvError) && !(cause instanceof TypeError)) throw cause;
    throw new TokenFileError(`token file '${path}': ${cause.message}`, { cause });
  }
}

/** Editors put a byte-order mark in front, which would belong to the first token, or write UTF-16. */
function textOf(content: Uint8Array | string): string {
  return typeof content === 'string' ? content.replace(/^\uFEFF/, '') : decodeText(content, { fatal: true });
}
