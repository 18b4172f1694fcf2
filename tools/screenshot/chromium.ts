import { existsSync } from 'node:fs';
import { createRequire } from 'node:module';
import { delimiter, join } from 'node:path';
import type { Browser } from 'playwright-core';

/** The Chromium on `PATH`, headless, and unable to resolve any name. */
export function launchChromium(): Promise<Browser> {
  const candidates = (process.env.PATH ?? '').split(delimiter).map((directory) => join(directory, 'chromium'));
  const executablePath = candidates.find((path) => existsSync(path));
  if (executablePath === undefined) throw new Error('chromium is not on PATH; on Debian: apt-get install chromium');
  const { chromium } = createRequire(import.meta.url)('playwright-core') as typeof import('playwright-core');
  const args = ['--disable-gpu', '--no-proxy-server', '--host-resolver-rules=MAP * ~NOTFOUND, EXCLUDE 127.0.0.1'];
  return chromium.launch({ executablePath, args });
}
