/** The lowest port that a kind config, in YAML or JSON, opens on the host; `Infinity` if there is none. The action has no YAML parser. */
export function lowestHostPort(config: string): number {
  const fields = config.replace(/(^|\s)#.*/g, '').matchAll(/\b(?:hostPort|apiServerPort)["']?\s*:\s*(\d+)/g);
  // 0 means any free port.
  return Math.min(...[...fields].map(([, port]) => Number(port)).filter((port) => port > 0));
}
