import { type Kubeconfig, KubeconfigError, loadKubeconfig, type UserAccess } from '@orrery/client';
import { ConfigurationFault } from '../../config/decode-configuration.ts';
import type { ReviewServer } from '../../remote-servers/review-post.ts';
import type { FileReader } from '../configuration/admission-files.ts';

/** A file in the format of a kubeconfig, with all files that it names. */
export interface WebhookKubeconfig {
  readonly users: Readonly<Record<string, UserAccess>>;
  /** User of the current context. */
  readonly currentUser?: string;
}

/** Reads the users of a kubeconfig. Throws `ConfigurationFault`. */
export function readKubeconfigUsers(path: string, readFile: FileReader): WebhookKubeconfig {
  return fromKubeconfig(path, readFile, (config) => ({ users: config.users(), currentUser: config.currentUser }));
}

/** Reads the server of the current context, and who asks it. Throws `ConfigurationFault`. */
export function readKubeconfigServer(path: string, readFile: FileReader): ReviewServer {
  return fromKubeconfig(path, readFile, (config) => config.access());
}

function fromKubeconfig<T>(path: string, readFile: FileReader, take: (config: Kubeconfig) => T): T {
  const config = load(path, readFile);
  try {
    return take(config);
  } catch (cause) {
    throw cause instanceof KubeconfigError ? new ConfigurationFault(cause.message, { cause }) : cause;
  }
}

function load(path: string, readFile: FileReader): Kubeconfig {
  try {
    return loadKubeconfig([path], readFile);
  } catch (cause) {
    const { message } = (cause instanceof KubeconfigError ? cause.cause : cause) as Error;
    throw new ConfigurationFault(`error loading config file ${JSON.stringify(path)}: ${message}`, { cause });
  }
}
