import { Page } from '../design/index.ts';

export function OrreryView() {
  return <Page title="Orrery" />;
}
