import { topics } from '@orrery/cluster/basics';
import { askAdmin } from '../../channels/admin/admin-socket.driver.ts';
import type { Call, Command } from '../../command-line/command.ts';
import { completions, type LookUp } from '../../command-line/completion.ts';
import { chosenCluster, namedClusters } from '../../data-directory/known-clusters.driver.ts';

export async function complete({ operands, terminal }: Call, commands: readonly Command[]): Promise<void> {
  const words = await completions(operands, commands, lookUp);
  terminal.result(words, ...words);
}

const lookUp: LookUp = async (placeholder, values) => {
  const units = () => askAdmin(chosenCluster(values).adminSocket, ['status']);
  switch (placeholder) {
    case 'CLUSTER':
      return namedClusters().flatMap(({ name }) => name ?? []);
    case 'INSTANCE':
      return (await units()).map(({ instance }) => instance);
    case 'SERVICE':
      return (await units()).flatMap(({ service, instance }) => [service, instance]);
    case 'SUBJECT':
      return [...topics.keys()];
    default:
      return [];
  }
};
