import { type History, type Moment, type Operation, operationText } from '@orrery/history';

/** An operation, as the slider and Why show it. Its moment is that of its start. */
export interface OperationMark extends Moment, Pick<Operation, 'id' | 'kind' | 'user'> {
  readonly text: string;
}

/** About as many as fit side by side. */
const marksMax = 100;

export function markOf(operation: Operation): OperationMark {
  const { id, kind, user, start } = operation;
  return { id, kind, user, ...start, text: operationText(operation) };
}

/** The newest operations within the span, oldest first. */
export async function operationMarks(history: History): Promise<OperationMark[]> {
  const [operations, { first }] = await Promise.all([history.operations(), history.span()]);
  const recorded = operations.filter(({ start, end = start }) => end.revision >= first.revision);
  return recorded.slice(-marksMax).map(markOf);
}
