import { signal } from '@preact/signals';
import type { ComponentChildren } from 'preact';
import { useEffect, useId, useLayoutEffect, useRef } from 'preact/hooks';
import { apiProblem, type Problem, type Remote } from '../connection/index.ts';
import { sentence } from './format.ts';
import { Icon, Logo } from './icons.tsx';

export type Tone = 'neutral' | 'ok' | 'warn' | 'bad' | 'info' | 'accent';

interface Parent {
  readonly children?: ComponentChildren;
}

interface PageProps extends Parent {
  readonly title: string;
  readonly subtitle?: ComponentChildren;
  readonly actions?: ComponentChildren;
}

/** A view's heading and content: a column that fills the frame, and scrolls. */
export function Page({ title, subtitle, actions, children }: PageProps) {
  useEffect(() => {
    document.title = `${title} · Orrery`;
  }, [title]);
  return (
    <div class="page">
      <div class="page-head">
        <div class="page-title">
          <h1>{title}</h1>
          {subtitle && <div>{subtitle}</div>}
        </div>
        {actions && <div class="row">{actions}</div>}
      </div>
      {children}
    </div>
  );
}

export function Badge({ tone = 'neutral', children }: Parent & { readonly tone?: Tone }) {
  return <span class={`badge ${tone}`}>{children}</span>;
}

/** Say what is missing, and in `children` what the user can do. */
export function Empty({ title, children }: Parent & { readonly title: string }) {
  return (
    <div class="empty">
      <Logo size={56} />
      <p class="empty-title">{title}</p>
      <div>{children}</div>
    </div>
  );
}

export function Loading() {
  return (
    <div class="empty loading" role="status" aria-label="Loading">
      <Logo size={40} />
      {apiProblem.value && <p>Waiting for the API server…</p>}
    </div>
  );
}

const titles: Readonly<Record<Problem['reason'], string>> = {
  invalid: 'Invalid request',
  unauthenticated: 'Not signed in',
  forbidden: 'Not permitted',
  'not-found': 'Not found',
  conflict: 'Conflict',
  internal: 'Something went wrong',
  unsupported: 'Not available here',
  unavailable: 'Waiting for the cluster',
};

export function Failure({ problem }: { readonly problem: Problem }) {
  return <Empty title={titles[problem.reason]}>{sentence(problem.message)}</Empty>;
}

/** The result of `useCall` or `useFeed`, or else its problem, or a spinner. */
export function Loaded<T>({ remote, children }: { remote: Remote<T>; children: (data: T) => ComponentChildren }) {
  if (remote.problem) return <Failure problem={remote.problem} />;
  return remote.data === undefined ? <Loading /> : children(remote.data);
}

interface TabsProps {
  readonly label: string;
  readonly tabs: readonly { readonly title: string; readonly href: string; readonly isCurrent: boolean }[];
}

/** Links, so that each tab has an address. */
export function Tabs({ label, tabs }: TabsProps) {
  return (
    <nav class="tabs" aria-label={label}>
      {tabs.map(({ title, href, isCurrent }) => (
        <a key={title} href={href} aria-current={isCurrent ? 'page' : undefined}>
          {title}
        </a>
      ))}
    </nav>
  );
}

/** Modal for as long as it is rendered. Escape closes it. */
export function Dialog(props: Parent & { readonly title: string; readonly wide?: boolean; onClose(): void }) {
  const dialog = useRef<HTMLDialogElement>(null);
  const id = useId();
  useLayoutEffect(() => {
    const element = dialog.current;
    element?.showModal();
    element?.querySelector<HTMLElement>('input, textarea')?.focus();
    // Closing gives the focus back.
    return () => element?.close();
  }, []);
  return (
    <dialog ref={dialog} class={props.wide ? 'dialog wide' : 'dialog'} aria-labelledby={id} onCancel={props.onClose}>
      <div class="row">
        <h2 id={id}>{props.title}</h2>
        <button type="button" class="button quiet" aria-label="Close" onClick={props.onClose}>
          <Icon name="close" />
        </button>
      </div>
      <div class="stack">{props.children}</div>
    </dialog>
  );
}

const toastsMax = 4;
const toastMs = 6000;
const toasts = signal<readonly { readonly message: string; readonly tone: string }[]>([]);

/** Reports the outcome of an action. */
export function toast(message: string, tone: 'ok' | 'bad' = 'ok'): void {
  const shown = { message, tone };
  toasts.value = [...toasts.value, shown].slice(-toastsMax);
  setTimeout(() => (toasts.value = toasts.value.filter((other) => other !== shown)), toastMs);
}

export function Toasts() {
  return (
    <div class="toasts" role="status">
      {toasts.value.map(({ message, tone }) => (
        <div key={message} class={`toast ${tone}`}>
          {message}
        </div>
      ))}
    </div>
  );
}

interface CheckboxProps {
  readonly label: string;
  readonly checked: boolean;
  readonly title?: string;
  readonly name?: string;
  readonly disabled?: boolean;
  onChange(isChecked: boolean): void;
}

export function Checkbox({ label, title, onChange, ...input }: CheckboxProps) {
  return (
    <label class="check" title={title}>
      <input type="checkbox" {...input} onChange={({ currentTarget }) => onChange(currentTarget.checked)} />
      {label}
    </label>
  );
}
