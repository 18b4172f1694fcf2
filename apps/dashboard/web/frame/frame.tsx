import './frame.css';
import { computed } from '@preact/signals';
import type { ComponentType } from 'preact';
import { useErrorBoundary } from 'preact/hooks';
import { isAdmin, isRecording, problemOf, status } from '../connection/index.ts';
import { session, signOut } from '../connection/session.ts';
import { ControlDialog, Controls } from '../control/controls.tsx';
import { Empty, Failure, Icon, type IconName, Logo, Page, Toasts, theme, toggleTheme } from '../design/index.ts';
import { TimeSlider } from '../history/time-slider.tsx';
import { href, navigate, path, type Query, useCommands } from '../navigation/index.ts';
import { Banners } from './banners.tsx';
import { Overlays, overlay } from './overlays.tsx';
import { SignIn } from './sign-in.tsx';

export interface View {
  /** The first segment of its addresses, and its icon. */
  readonly name: IconName;
  readonly title: string;
  readonly keys: string;
  /** The parameters with which the navigation opens it. */
  readonly query?: Query;
  /** Whether the navigation lists it. Its address works regardless, and should say what is missing. */
  isOffered(): boolean;
  readonly Component: ComponentType;
}

const user = computed(() => status.value?.user);

export function Frame({ views }: { readonly views: readonly View[] }) {
  if (!session.value?.isSignedIn || user.value === undefined) return <SignIn />;
  const offered = views.filter((view) => view.isOffered());
  const [name] = path.value;
  const current = name ? views.find((view) => view.name === name) : offered[0];
  return (
    <div class="frame">
      <Rail views={offered} current={current} />
      <main id="content" tabIndex={-1}>
        <Banners />
        <Content key={current?.name} view={current} />
      </main>
      <TimeSlider />
      <Overlays />
      <ControlDialog />
      <Toasts />
    </div>
  );
}

function Content({ view }: { readonly view: View | undefined }) {
  const [error] = useErrorBoundary(reportError);
  if (view && !error) return <view.Component />;
  return (
    <Page title={view?.title ?? 'Not found'}>
      {error ? (
        <Failure problem={problemOf(error)} />
      ) : (
        <Empty title="There is no such view">
          <a href={href([])}>Go to the start</a>
        </Empty>
      )}
    </Page>
  );
}

function Rail({ views, current }: { readonly views: readonly View[]; readonly current: View | undefined }) {
  const otherTheme = `Switch to the ${theme.value === 'dark' ? 'light' : 'dark'} theme`;
  useCommands([
    ...views.map(({ name, title, keys, query }) => ({
      title,
      group: 'Go to',
      keys,
      run: () => navigate(href([name], query)),
    })),
    { title: otherTheme, group: 'General', keys: 't', run: toggleTheme },
    { title: 'Keyboard shortcuts', group: 'General', keys: '?', run: () => (overlay.value = 'shortcuts') },
    { title: 'Sign out', group: 'General', run: () => void signOut() },
  ]);
  return (
    <header class="rail">
      <a class="skip button" href="#content">
        Skip to content
      </a>
      <div class="brand">
        <Logo size={34} />
        <div class="truncate rail-text">
          <div class="brand-name">Orrery</div>
          <div class="muted truncate" title={session.value?.name}>
            {session.value?.name}
          </div>
        </div>
      </div>
      <button type="button" class="rail-search" onClick={() => (overlay.value = 'palette')}>
        <Icon name="search" />
        <span class="rail-text spacer">Search</span>
        <kbd class="rail-text">{navigator.userAgent.includes('Mac') ? '⌘K' : 'Ctrl K'}</kbd>
      </button>
      <nav aria-label="Views">
        {views.map((view) => (
          <a key={view.name} href={href([view.name], view.query)} aria-current={view === current ? 'page' : undefined}>
            <Icon name={view.name} />
            <span class="rail-text">{view.title}</span>
          </a>
        ))}
      </nav>
      <Controls />
      <div class="rail-foot">
        <div class="truncate spacer rail-text" title={user.value}>
          <div class="truncate">{isRecording.value ? 'Recording' : user.value}</div>
          <div class="muted">{isRecording.value ? 'read-only' : isAdmin.value ? 'administrator' : 'user'}</div>
          <div class="muted">times in UTC</div>
        </div>
        <button type="button" class="button quiet" aria-label={otherTheme} title={otherTheme} onClick={toggleTheme}>
          <Icon name="theme" />
        </button>
        <button
          type="button"
          class="button quiet"
          aria-label="Keyboard shortcuts"
          title="Keyboard shortcuts"
          onClick={() => (overlay.value = 'shortcuts')}
        >
          <Icon name="keyboard" />
        </button>
        <button type="button" class="button quiet" aria-label="Sign out" title="Sign out" onClick={signOut}>
          <Icon name="leave" />
        </button>
      </div>
    </header>
  );
}
