import './objects.css';
import { useLayoutEffect } from 'preact/hooks';
import { navigate, param, path, refOfPath } from '../navigation/index.ts';
import { KindList } from './kind-list.tsx';
import { ListPage } from './list-page.tsx';
import { ObjectPage } from './object-page.tsx';
import { SearchPage } from './search-page.tsx';

/** `/objects/KIND` is a list, `/objects/KIND/NAMESPACE/NAME` an object, and `/objects/all` searches. */
export function ObjectsView() {
  const segments = path.value.slice(1);
  const target = refOfPath(segments);
  const kind = segments[0] || (param('q') === undefined ? 'pods' : 'all');
  useLayoutEffect(() => {
    if (!segments[0]) navigate(`/objects/${kind}${location.search}`, { replace: true });
  }, [segments[0]]);
  if (target) return <ObjectPage key={segments.join('/')} target={target} />;
  return (
    <div class="objects">
      <KindList current={kind} />
      {kind === 'all' ? <SearchPage /> : <ListPage key={kind} kindId={kind} />}
    </div>
  );
}
