/** The data that a nats-server uses, in its directory. */
export const live = 'jetstream/jetstream';

export function livePath(path: string): string {
  return `${live}/${path}`;
}
