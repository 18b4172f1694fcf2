import { createRequire } from 'node:module';
import type { Browser } from 'playwright-core';
import { onPath } from '../setup/on-path.mjs';

/** The headless shell comes first: for each profile, the whole browser also renders a window that nobody sees. */
export function chromiumPath(): string | undefined {
  return onPath('chromium-headless-shell') ?? onPath('chromium');
}

/** The Chromium on `PATH`, headless, and unable to resolve any name. */
export function launchChromium(): Promise<Browser> {
  const executablePath = chromiumPath();
  if (executablePath === undefined)
    throw new Error('chromium is not on PATH; on Debian: apt-get install chromium-headless-shell');
  const { chromium } = createRequire(import.meta.url)('playwright-core') as typeof import('playwright-core');
  const args = ['--disable-gpu', '--no-proxy-server', '--host-resolver-rules=MAP * ~NOTFOUND, EXCLUDE 127.0.0.1'];
  return chromium.launch({ executablePath, args });
}
