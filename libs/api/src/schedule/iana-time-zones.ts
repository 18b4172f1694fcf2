/** Is this a name of the IANA database, spelled exactly? Temporal also takes offsets, and ignores letter case. */
export function isIanaTimeZone(name: string): boolean {
  return /^[A-Za-z]/.test(name) && unlessUnknown(() => new Temporal.ZonedDateTime(0n, name).timeZoneId) === name;
}

/** The IANA zone that a name means. Stored CronJobs may have names that validation refuses, such as `BST`: they keep running. */
export function ianaTimeZoneOf(name: string): string | undefined {
  if (isIanaTimeZone(name)) return name;
  const meant = unlessUnknown(() => new Intl.DateTimeFormat('en', { timeZone: name }).resolvedOptions().timeZone);
  return meant !== undefined && isIanaTimeZone(meant) ? meant : undefined;
}

/** Can this machine compute times in the zone? */
export function isKnownTimeZone(name: string): boolean {
  return ianaTimeZoneOf(name) !== undefined;
}

function unlessUnknown(zoneId: () => string): string | undefined {
  try {
    return zoneId();
  } catch (error) {
    if (error instanceof RangeError) return undefined;
    throw error;
  }
}
