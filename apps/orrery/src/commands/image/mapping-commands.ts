import { onRunningCluster } from '../../command-line/command.ts';
import { chosenCluster } from '../../data-directory/known-clusters.driver.ts';
import { localBinaryFlags } from '../../options/local-binary-flags.ts';
import { mappingLines, mappingTable, mappingWarnings, requestMappings } from './mapping-client.ts';

const notInContainer = { rejected: "this host's binaries cannot run in the container; use orrery image load" };

export const mappingCommands = [
  onRunningCluster({
    name: 'image map',
    operands: ['IMAGE=COMMAND'],
    summary: 'run a local binary in the containers of an image; running ones restart',
    examples: ['orrery image map controller:latest=bin/manager --run-env GOCOVERDIR=coverage'],
    flags: { 'run-env': localBinaryFlags['run-env'], 'run-mode': localBinaryFlags['run-mode'] },
    inDocker: notInContainer,
    run: async ({ values, operands, terminal }) => {
      const map = (await import('./run-choice.driver.ts')).runnableChoiceOf({ ...values, run: operands });
      const report = await requestMappings(chosenCluster(values).adminSocket, { map });
      terminal.result(report, ...mappingLines(report));
    },
  }),
  onRunningCluster({
    name: 'image unmap',
    operands: ['IMAGE'],
    summary: 'simulate the containers of an image again; running ones restart',
    inDocker: notInContainer,
    run: async ({ values, operands: [unmap = ''], terminal }) =>
      terminal.result(await requestMappings(chosenCluster(values).adminSocket, { unmap }), `unmapped ${unmap}`),
  }),
  onRunningCluster({
    name: 'image mappings',
    summary: 'list the images that run a local binary, with their containers and PIDs',
    inDocker: notInContainer,
    run: async ({ values, terminal }) => {
      const report = await requestMappings(chosenCluster(values).adminSocket, {});
      const none = 'no image is mapped; orrery image map IMAGE=COMMAND maps one';
      terminal.result(report, report.mappings.length > 0 ? mappingTable(report, terminal.paint) : none);
      for (const warning of mappingWarnings(report)) terminal.warn(warning);
    },
  }),
];
