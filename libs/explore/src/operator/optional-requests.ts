/** After a 404, kubectl looks the namespace up to word its error, and goes on if it may not. That denial is no bug of an operator that runs it. */
export function isOptionalRequest(
  { verb, resource }: { readonly verb: string; readonly resource: string },
  userAgent = '',
): boolean {
  return userAgent.startsWith('kubectl/') && verb === 'get' && resource === 'namespaces';
}
