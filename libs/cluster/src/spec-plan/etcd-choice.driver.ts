import { type EtcdConfig, EtcdUrlError, parseEtcdUrl } from '@orrery/apiserver';
import { UsageError } from '../cluster-plan/usage-error.ts';
import type { ClusterSpec } from '../spec/cluster-spec.ts';
import { textOf } from '../spec-files/user-files.driver.ts';

/** The etcd cluster that `--storage` names, with the contents of the files that it names. Throws `UsageError`. */
export function etcdChoice({ storage }: ClusterSpec): EtcdConfig | undefined {
  if (storage === undefined) return undefined;
  const { endpoints, prefix, files } = understood(storage);
  const { ca, cert, key } = files;
  if (ca === undefined && cert === undefined) return { endpoints, prefix };
  const tls = {
    ...(ca !== undefined && { certificateAuthority: textOf(ca) }),
    ...(cert !== undefined && key !== undefined && { certificate: textOf(cert), key: textOf(key) }),
  };
  return { endpoints, prefix, tls };
}

function understood(storage: string): ReturnType<typeof parseEtcdUrl> {
  try {
    return parseEtcdUrl(storage);
  } catch (error) {
    if (!(error instanceof EtcdUrlError)) throw error;
    throw new UsageError(error.message, { cause: error });
  }
}
