import { Page } from '../design/index.ts';

export function ExperimentsView() {
  return <Page title="Experiments" />;
}
