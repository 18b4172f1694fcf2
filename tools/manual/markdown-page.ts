import { globSync, readFileSync } from 'node:fs';
import { basename, join } from 'node:path';

export const repository = join(import.meta.dirname, '../..');

const fencedBlock = /^```(\w*)\n(.*?)^```$/gms;
const codeSpan = /`([^`\n]+)`/g;

/** A Markdown file of the repository. */
export class MarkdownPage {
  /** Relative to the repository. */
  readonly path: string;
  readonly text: string;

  constructor(path: string) {
    this.path = path;
    this.text = readFileSync(join(repository, path), 'utf8');
  }

  static all(): MarkdownPage[] {
    const exclude = (path: string) => ['node_modules', 'dist'].includes(basename(path));
    const patterns = ['*.md', '{apps,docs,examples,k8s-manifests,libs,proto,test,tools}/**/*.md'];
    return globSync(patterns, { cwd: repository, exclude })
      .sort()
      .map((path) => new MarkdownPage(path));
  }

  /** The contents of the fenced blocks of one language; `''` selects those without one. */
  blocks(language: string): string[] {
    return [...this.text.matchAll(fencedBlock)].filter(([, tag]) => tag === language).map(([, , code = '']) => code);
  }

  get codeSpans(): string[] {
    return [...this.prose.matchAll(codeSpan)].map(([, code = '']) => code.replaceAll('\\|', '|'));
  }

  get links(): { label: string; target: string }[] {
    const prose = this.prose.replace(codeSpan, (span) => span.replace(/[[\]]/g, ' '));
    return [...prose.matchAll(/\[([^\]]*)\]\(([^)\s]+)\)/g)].map(([, label = '', target = '']) => ({ label, target }));
  }

  /** The fragments that GitHub derives from the headings. */
  get anchors(): string[] {
    return [...this.prose.matchAll(/^#+ (.+)$/gm)].map(([, heading = '']) =>
      heading
        .toLowerCase()
        .replace(/[^\p{L}\p{N} _-]/gu, '')
        .replaceAll(' ', '-'),
    );
  }

  private get prose(): string {
    return this.text.replace(fencedBlock, '');
  }
}
