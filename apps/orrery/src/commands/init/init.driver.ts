import { lstatSync, mkdirSync, writeFileSync } from 'node:fs';
import { join, resolve } from 'node:path';
import { specHeader, UsageError } from '@orrery/cluster/basics';
import { errorMessage } from '@orrery/runtime';
import type { Call } from '../../command-line/command.ts';
import { initialFiles, schemaFile } from './initial-files.ts';
import { namesV1, projectFile } from './project-config.driver.ts';

/** `orrery init`. Run again, it renews the schema alone. Throws `UsageError`. */
export function init({ operands: [directory = '.'], terminal }: Call): void {
  const [config, schema] = [join(directory, projectFile), join(directory, schemaFile)];
  const files = initialFiles();
  let isKept: boolean;
  try {
    mkdirSync(directory, { recursive: true });
    isKept = lstatSync(config, { throwIfNoEntry: false }) !== undefined;
    if (isKept && !namesV1(config))
      throw new Error(`it exists, and is not of ${specHeader.apiVersion}; change or rename it`);
    if (!isKept) writeFileSync(config, files[projectFile], { flag: 'wx' });
    writeFileSync(schema, files[schemaFile]);
  } catch (cause) {
    throw new UsageError(`cannot set up ${config}: ${errorMessage(cause)}`, { cause });
  }
  terminal.result(
    { config: resolve(config), schema: resolve(schema), kept: isKept },
    isKept ? `kept ${config}, and wrote ${schema}` : `wrote ${config} and ${schema}`,
  );
}
