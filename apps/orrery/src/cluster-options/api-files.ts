/** Flags of upstream's API server that name a file which Orrery's reads as well. */
export const apiFileFlags = [
  'admission-control-config-file',
  'authentication-config',
  'authorization-config',
  'authorization-policy-file',
  'encryption-provider-config',
  'token-auth-file',
  'tracing-config-file',
] as const;

export type ApiFileFlag = (typeof apiFileFlags)[number];

/** Paths as typed. */
export type ApiFiles = Readonly<Partial<Record<ApiFileFlag, string>>>;

export const apiFileOptions = Object.fromEntries(
  apiFileFlags.map((flag) => [flag, { value: 'FILE', about: 'as for kube-apiserver' }]),
) as Readonly<Record<ApiFileFlag, { readonly value: string; readonly about: string }>>;
