/** Node's own timers and clocks. They keep working while a test runner has replaced the globals with fakes. */
export const eventLoop = {
  setTimeout: original('setTimeout'),
  clearTimeout: original('clearTimeout'),
  setInterval: original('setInterval'),
  clearInterval: original('clearInterval'),
  setImmediate: original('setImmediate'),
  queueMicrotask: original('queueMicrotask'),
  Date: original('Date'),
  performance: original('performance') as { now(): number },
};

/** The fakes of Jest and Vitest may be installed before this module loads. They keep the originals on their `clock`. */
function original<Name extends keyof typeof globalThis>(name: Name): (typeof globalThis)[Name] {
  const current = globalThis[name];
  return Object(current).clock?.[`_${name}`] ?? current;
}
