/** Tests of the last release that expect a wrong result, with the source of the right one. For any other failure, fix the product. */
export const exceptions: Readonly<Record<string, string>> = {
  'test/cli/deployment.system.test.ts: rejects orrery deployment write other --service mine.js':
    'docs/guides/deploy.md: the advice to bundle in a checkout is for TypeScript sources, and cannot help with a missing file',
};
