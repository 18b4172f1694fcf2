import { signal } from '@preact/signals';
import type { ComponentType, FunctionComponent } from 'preact';
import { Failure, Loading } from './components.tsx';

/** A component in a chunk of its own: `lazy(async () => (await import('./editor.tsx')).Editor)`. */
export function lazy<Props extends object>(load: () => Promise<ComponentType<Props>>): FunctionComponent<Props> {
  const loaded = signal<ComponentType<Props> | undefined>(undefined);
  const problem = { reason: 'internal', message: 'This part of the page could not be loaded. Reload it.' } as const;
  let isStarted = false;
  return (props) => {
    if (!isStarted)
      void load().then(
        (component) => (loaded.value = component),
        () => (loaded.value = () => <Failure problem={problem} />),
      );
    isStarted = true;
    const Component = loaded.value;
    return Component ? <Component {...props} /> : <Loading />;
  };
}
