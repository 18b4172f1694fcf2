/**
 * Runs the checkout from its sources: `node --conditions=source --import ./tools/typescript/register.mjs FILE.ts`.
 * Node itself only strips types, and rejects the parameter properties and enums that the sources have.
 */
import { registerHooks, setSourceMapsSupport } from 'node:module';
import { fileURLToPath } from 'node:url';
import { transformSync } from '@swc/core';

const options = {
  swcrc: false,
  sourceMaps: 'inline',
  inlineSourcesContent: false,
  jsc: {
    parser: { syntax: 'typescript' },
    transform: { verbatimModuleSyntax: true },
    experimental: { keepImportAttributes: true },
    target: 'esnext',
  },
};

setSourceMapsSupport(true);
registerHooks({
  load(url, context, nextLoad) {
    if (context.format !== 'module-typescript') return nextLoad(url, context);
    // A hook that was registered later can pass other TypeScript than the file has.
    const source = context.source ?? nextLoad(url, context).source;
    const { code } = transformSync(source.toString(), { ...options, filename: fileURLToPath(url) });
    return { format: 'module', source: code, shortCircuit: true };
  },
});
