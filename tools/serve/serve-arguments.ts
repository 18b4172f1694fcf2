/** What Node needs to serve the service in the directory `project`, from the root of the checkout. It imports our packages' sources, so no build is needed. */
export function serveArguments(project: string): string[] {
  const flags = ['--conditions=source', '--experimental-transform-types', '--disable-warning=ExperimentalWarning'];
  return [...flags, 'tools/serve/main.ts', project];
}
