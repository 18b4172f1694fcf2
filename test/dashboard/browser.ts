import { execFileSync } from 'node:child_process';
import { readFileSync } from 'node:fs';
import { createRequire } from 'node:module';
import { join } from 'node:path';
import { afterAll, afterEach, beforeAll, expect } from '@jest/globals';
import type { Browser, Locator, Page } from 'playwright-core';
import { launchChromium } from '../../tools/screenshot/chromium.ts';
import { isLong } from '../../tools/test/variations.ts';

const root = join(import.meta.dirname, '../..');
const timeoutMs = 45_000;

export interface TestBrowser {
  /** Opens the address in a new profile, which is closed after the test. */
  open(url: string): Promise<Page>;
  /** Lets the current test have console errors that match, as when it stops the server. */
  allowErrors(pattern: RegExp): void;
}

/** One Chromium for a file with `@needs chromium`. A console error, a CSP violation, an alert or a request to another host fails the test. */
export function useBrowser(): TestBrowser {
  let browser: Browser;
  const problems: string[] = [];
  const allowed: RegExp[] = [];
  beforeAll(async () => {
    // `npm test` has built the page.
    if (process.env.ORRERY_TEST_BUNDLED === undefined)
      execFileSync(process.execPath, [join(root, 'tools/bundle/bundle-page.ts')]);
    browser = await launchChromium();
  }, 60_000);
  afterEach(async () => {
    const unexpected = problems.filter((problem) => !allowed.some((pattern) => pattern.test(problem)));
    for (const context of browser.contexts()) await context.close();
    problems.length = 0;
    allowed.length = 0;
    expect(unexpected).toEqual([]);
  });
  afterAll(() => browser?.close());
  return {
    allowErrors: (pattern) => void allowed.push(pattern),
    async open(url) {
      const viewport = { width: 1360, height: 820 };
      const context = await browser.newContext({
        viewport,
        reducedMotion: 'reduce',
        timezoneId: 'America/Los_Angeles',
      });
      context.setDefaultTimeout(timeoutMs);
      // Chromium logs each CSP violation as an error.
      context.on('console', (message) => message.type() === 'error' && problems.push(message.text()));
      context.on('weberror', (error) => problems.push(String(error.error().stack)));
      context.on('dialog', (dialog) => {
        problems.push(`dialog: ${dialog.message()}`);
        void dialog.dismiss();
      });
      context.on('request', (request) => {
        if (!/^(http:\/\/127\.0\.0\.1:|data:|blob:)/.test(request.url())) problems.push(`request: ${request.url()}`);
      });
      const page = await context.newPage();
      await page.goto(url);
      return page;
    },
  };
}

/** Clicks the button with exactly this name. */
export function press(within: Page | Locator, name: string): Promise<void> {
  return within.getByRole('button', { name, exact: true }).click();
}

/**
 * Waits for a frame in which the function `condition` accepts the expression `value`; both are source text. A timeout reports the last value.
 * Playwright's `waitForFunction` passes the page's CSP only if its first attempt succeeds: later ones need `eval`.
 */
export async function waitInPage(page: Page, value: string, condition = 'Boolean'): Promise<void> {
  await page.evaluate(`(async () => {
    const deadline = performance.now() + ${timeoutMs};
    for (;;) {
      const value = ${value};
      if ((${condition})(value)) return;
      if (performance.now() > deadline) throw new Error('timeout; the last value was ' + JSON.stringify(value));
      await new Promise(requestAnimationFrame);
    }
  })()`);
}

let screensSeen = 0;

/** Expects no axe violations in either theme; CI checks every fourth screen of a file. With `ORRERY_SCREENSHOTS=DIR` it saves `DIR/NAME-light.png` and `DIR/NAME-dark.png`. */
export async function checkScreen(page: Page, name: string): Promise<void> {
  const directory = process.env.ORRERY_SCREENSHOTS;
  if (!directory && !isLong() && screensSeen++ % 4 > 0) return;
  if (await page.evaluate('typeof axe === "undefined"'))
    await page.evaluate(readFileSync(createRequire(import.meta.url).resolve('axe-core/axe.min.js'), 'utf8'));
  const violations: string[] = [];
  for (const colorScheme of ['dark', 'light'] as const) {
    await page.emulateMedia({ colorScheme });
    await page.locator(`html[data-theme=${colorScheme}]`).waitFor({ state: 'attached' });
    if (directory) await page.screenshot({ path: join(directory, `${name}-${colorScheme}.png`), caret: 'initial' });
    // Only colours differ between the themes.
    const rules = colorScheme === 'dark' ? 'runOnly: ["color-contrast"]' : '';
    const found = await page.evaluate<
      string[]
    >(`axe.run({ preload: false, resultTypes: ['violations'], ${rules} }).then(
      ({ violations }) => violations.flatMap(({ id, nodes }) => nodes.map((node) => [id, node.html, node.failureSummary].join(' '))))`);
    violations.push(...found.map((violation) => `${name}, ${colorScheme}: ${violation}`));
  }
  expect(violations).toEqual([]);
}
