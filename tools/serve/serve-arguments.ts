/** What Node needs to serve the service in the directory `project`, from the root of the checkout. It imports our packages' sources, so no build is needed. */
export function serveArguments(project: string): string[] {
  const flags = ['--conditions=source', '--import=./tools/typescript/register.mjs'];
  return [...flags, 'tools/serve/main.ts', project];
}
