import { useEffect, useRef, useState } from 'preact/hooks';
import type { Picture, PictureQuery } from '../../src/orrery/picture.ts';
import { isAdmin, isRecording, type Remote, type Subscription, subscribe, useCall } from '../connection/index.ts';
import { countText, Empty, Loaded, Page } from '../design/index.ts';
import { href, moment, param, setParams } from '../navigation/index.ts';
import './orrery.css';
import { OrreryDrawing } from './orrery-drawing.tsx';
import { Panel } from './panel.tsx';
import { podCount } from './wording.ts';

export function OrreryView() {
  if (isAdmin.value) return <Orrery />;
  return (
    <Page title="Orrery">
      <Empty title="For administrators">
        <p>
          Services, traffic and faults need permission for everything. You can browse the{' '}
          <a href={href(['objects'])}>objects</a> that your roles allow.
        </p>
      </Empty>
    </Page>
  );
}

function Orrery() {
  const selected = param('select');
  const at = moment.value;
  const query = { node: /^node\/(.+)$/.exec(selected ?? '')?.[1], search: param('search') };
  const live = useLivePicture(at === 'live' ? query : undefined);
  const past = useCall('orrery.past', at === 'live' ? undefined : { ...query, revision: at });
  // The other one's last picture stays until the first of this one is there.
  const shown = useRef<Picture | undefined>(undefined);
  const remote = at === 'live' ? live : past;
  shown.current = remote.data ?? shown.current;
  const select = (id: string | undefined): void => setParams({ select: id, unit: undefined, search: undefined });
  return (
    <Page title="Orrery" subtitle={shown.current && summaryOf(shown.current)}>
      <Loaded remote={{ ...remote, data: shown.current }}>
        {(picture) => (
          // biome-ignore lint/a11y/noStaticElementInteractions: Escape applies wherever the focus is within
          <div class="orrery" onKeyDown={({ key }) => key === 'Escape' && select(undefined)}>
            <OrreryDrawing picture={picture} selected={selected} select={select} />
            <Panel picture={picture} selected={selected} select={select} />
          </div>
        )}
      </Loaded>
    </Page>
  );
}

function summaryOf({ isLive, totals }: Picture): string {
  if (!totals) return 'Nodes and pods are unknown until the API server responds.';
  const counts = `${countText(totals.nodes, 'node')} and ${countText(podCount(totals.pods), 'pod')}`;
  if (isLive) return `${counts}, with the traffic of the last ten seconds.`;
  return `${counts} at this moment of the ${isRecording.value ? 'recording' : 'log'}. Health and faults are live only.`;
}

/** No feed for `undefined`. A new query goes to the open feed. */
function useLivePicture(query: PictureQuery | undefined): Remote<Picture> {
  const [remote, setRemote] = useState<Remote<Picture>>({ isLoading: true });
  const open = useRef<{ query?: PictureQuery | undefined; feed?: Subscription }>({}).current;
  open.query = query;
  useEffect(() => {
    if (query === undefined) return undefined;
    const feed = subscribe(
      'orrery.live',
      {},
      {
        onStart: () => queueMicrotask(() => feed.send(open.query ?? {})),
        onMessage: (data) => setRemote({ data, isLoading: false }),
        onEnd: (problem) => setRemote({ problem, isLoading: false }),
      },
    );
    open.feed = feed;
    return () => {
      feed.close();
      setRemote({ isLoading: true });
    };
  }, [query === undefined]);
  useEffect(() => query && open.feed?.send(query), [query?.node, query?.search]);
  return remote;
}
