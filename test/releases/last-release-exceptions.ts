/** Tests of the last release that expect a wrong result, as `FILE: TITLE`, with the source of the right one. For any other failure, fix the product. */
export const exceptions: Readonly<Record<string, string>> = {};
