import './objects.css';
import { path, refOfPath } from '../navigation/index.ts';
import { KindList } from './kind-list.tsx';
import { ListPage } from './list-page.tsx';
import { ObjectPage } from './object-page.tsx';

/** `/objects/KIND` is a list, `/objects/KIND/NAMESPACE/NAME` an object. */
export function ObjectsView() {
  const segments = path.value.slice(1);
  const target = refOfPath(segments);
  if (target) return <ObjectPage key={segments.join('/')} target={target} />;
  const kind = segments[0] || 'pods';
  return (
    <div class="objects">
      <KindList current={kind} />
      <ListPage key={kind} kindId={kind} />
    </div>
  );
}
