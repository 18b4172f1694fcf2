import { existsSync, globSync } from 'node:fs';
import { basename, dirname, join } from 'node:path';
import { describe, expect, it } from '@jest/globals';
import { MarkdownPage, repository } from './markdown-page.ts';

const pages = MarkdownPage.all();
const links = pages.flatMap((page) =>
  page.links
    .filter(({ target }) => !/^[a-z]+:/.test(target))
    .map(({ label, target }) => {
      const [path, anchor] = target.split('#');
      const file = path ? join(dirname(page.path), path) : page.path;
      return { from: page.path, label, file, anchor };
    }),
);

describe('links in Markdown files', () => {
  it('point to files that exist', () => {
    expect(links.length).toBeGreaterThan(100);
    expect(links.filter(({ file }) => !existsSync(join(repository, file)))).toEqual([]);
  });

  it('point to headings that exist', () => {
    const anchorsOf = (file: string) => pages.find(({ path }) => path === file)?.anchors ?? [];
    expect(links.filter(({ file, anchor }) => anchor && !anchorsOf(file).includes(anchor))).toEqual([]);
  });

  it('are labelled with titles, not file names', () => {
    expect(links.filter(({ from, label }) => !from.startsWith('docs/adr/') && label.endsWith('.md'))).toEqual([]);
  });

  it('list every decision record in their index, under its title', () => {
    const { text } = new MarkdownPage('docs/adr/README.md');
    const entries = pages
      .filter(({ path }) => /^docs\/adr\/\d/.test(path))
      .map((page) => `[${page.text.split('\n')[0]?.slice(2)}](${basename(page.path)})`);
    expect(entries.filter((entry) => !text.includes(entry))).toEqual([]);
  });

  it('reach every page from the index', () => {
    const listed = ['docs/README.md', ...links.filter(({ from }) => from === 'docs/README.md').map(({ file }) => file)];
    const manual = pages.map(({ path }) => path).filter((path) => /^docs\/(?!adr\/)/.test(path));
    expect(manual.filter((path) => !listed.includes(path))).toEqual([]);
  });
});

describe('paths in backticks', () => {
  const pathPattern = /^(\.github|apps|docs|examples|k8s-manifests|libs|proto|test|tools)\/[\w./*-]*$/;
  const upstreamTests = 'test/e2e/';
  const exists = (pattern: string) => globSync(pattern, { cwd: repository }).length > 0;

  it('exist in the repository', () => {
    const missing = pages.flatMap(({ path, codeSpans }) =>
      codeSpans
        .filter((span) => pathPattern.test(span) && !span.startsWith(upstreamTests))
        .filter((span) => !exists(span) && !exists(join(dirname(path), 'src', span)))
        .map((span) => `${path}: ${span}`),
    );
    expect(missing).toEqual([]);
  });

  it("exist in the package when its README names a directory, such as 'wal/'", () => {
    const missing = pages
      .filter(({ path }) => /^(apps|libs)\/[^/]+\/README\.md$/.test(path))
      .flatMap(({ path, codeSpans }) =>
        codeSpans
          .filter((span) => /^[\w/-]+\/$/.test(span))
          .filter((span) => ![span, `${dirname(path)}/${span}`, `${dirname(path)}/src/**/${span}`].some(exists))
          .map((span) => `${path}: ${span}`),
      );
    expect(missing).toEqual([]);
  });
});
