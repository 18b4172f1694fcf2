import '../objects/objects.css';
import './application.css';
import { Empty, Loaded, Page } from '../design/index.ts';
import { ProblemList } from '../diagnosis/problem-list.tsx';
import { moment, param } from '../navigation/index.ts';
import { useAtMoment } from '../navigation/use-moment.ts';
import { NamespaceForm, NamespacePicker } from '../objects/namespace-picker.tsx';
import { Graph } from './graph.tsx';

export function ApplicationView() {
  const namespace = param('namespace') ?? '';
  const subtitle = `What is wrong, and what runs${moment.value === 'live' ? '' : `, at revision ${moment.value}`}.`;
  return (
    <Page title="Application" subtitle={subtitle} actions={<NamespacePicker namespace={namespace} />}>
      <Application key={namespace} namespace={namespace} />
    </Page>
  );
}

/** One diagnosis serves the list and the graph. The graph does not wait for it. */
function Application({ namespace }: { readonly namespace: string }) {
  const problems = useAtMoment('diagnosis.problems', { namespace });
  const marks = problems.data?.marks ?? {};
  const graph = useAtMoment('objects.graph', { namespace, marked: Object.keys(marks).sort() });
  if (graph.data?.isForbidden) {
    return (
      <Empty title={`You may not list workloads in ${namespace || 'all namespaces'}`}>
        <NamespaceForm />
      </Empty>
    );
  }
  return (
    <>
      <ProblemList remote={problems} />
      <section class="stack" aria-label="Workloads">
        <h2>Workloads</h2>
        <Loaded remote={graph}>{(data) => <Graph {...data} marks={marks} />}</Loaded>
      </section>
    </>
  );
}
