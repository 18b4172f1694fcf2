/** Tests of the last release that expect a wrong result, with the source of the right one. For any other failure, fix the product. */
export const exceptions: Readonly<Record<string, string>> = {
  'test/cli/deployment.test.ts: rejects orrery deployment write other --service mine.js':
    'It still exits with 2, but for the missing file: the package deploys services, as docs/guides/deploy.md says.',
};
