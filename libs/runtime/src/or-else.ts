/** For what may be missing, unreadable or malformed, where the reason does not matter. */
export function orElse<T, const Fallback>(read: () => T, fallback: Fallback): T | Fallback {
  try {
    return read();
  } catch {
    return fallback;
  }
}
