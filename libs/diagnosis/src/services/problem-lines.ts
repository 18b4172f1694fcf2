import { isNote, type ServiceProblem } from './service-problem.ts';

/** A frozen NATS server silences every instance of thousands of nodes. */
const printedMax = 20;

/** As `orrery why` prints them, without the notes. */
export function serviceProblemLines(problems: readonly ServiceProblem[]): string[] {
  const sentences = (isCause: boolean) => {
    const all = problems.filter((one) => !isNote(one) && one.isCause === isCause).map(({ sentence }) => sentence);
    return all.length > printedMax ? [...all.slice(0, printedMax), `And ${all.length - printedMax} more.`] : all;
  };
  const [causes, others] = [sentences(true), sentences(false)];
  if (causes.length === 0 || others.length === 0) return [...causes, ...others];
  return [...causes, '', 'This may follow from that:', ...others];
}
