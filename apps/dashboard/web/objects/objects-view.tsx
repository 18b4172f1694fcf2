import { Page } from '../design/index.ts';

export function ObjectsView() {
  return <Page title="Objects" />;
}
