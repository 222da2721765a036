// SPDX-License-Identifier: Apache-2.0
// Maps the repository's Markdown files to the pages of the site. `docs` becomes the root, and other files go under
// `project`. Links are written for the repository, so each is resolved there and then rewritten for the site.
import { posix } from 'node:path';
import { anchorsOf } from './anchors.ts';

export interface Page {
  /** The Markdown file in the repository. */
  readonly source: string;
  /** The Markdown file in the site. */
  readonly path: string;
  readonly title: string;
  readonly text: string;
}

export interface Site {
  readonly pages: readonly Page[];
  /** Maps each linked file that is not a page to its path in the site. */
  readonly assets: ReadonlyMap<string, string>;
}

/** Too long for one page, so each of its sections becomes a page. */
const httpReference = 'docs/reference/http-api.md';

/** Matches a code block, a code span or a link. Only a link has groups. */
const codeOrLink = /^ *```[\s\S]*?^ *```|`[^`\n]*`|\[((?:`[^`\n]*`|[^[\]`])*)\]\(([^)\s]+)\)/gm;

/**
 * @param files - all files of the repository
 * @throws Error that lists the links to missing files and anchors
 */
export function siteOf(files: readonly string[], read: (file: string) => string): Site {
  const pages = files
    .filter((file) => file.endsWith('.md') && !file.startsWith('tools/'))
    .flatMap((file) => pagesOf(file, read(file)));
  const assets = new Map<string, string>();
  const broken: string[] = [];

  function rewrite(page: Page, label: string, link: string): string {
    const [file = '', anchor] = link.split('#');
    const source = file === '' ? page.source : posix.join(posix.dirname(page.source), file);
    const linkTo = (path: string): string => `[${label}](./${posix.relative(posix.dirname(page.path), path)})`;
    const target = pages.find(
      (one) => one.source === source && (anchor === undefined || anchorsOf(one.text).has(anchor)),
    );
    if (target !== undefined) return linkTo(anchor === undefined ? target.path : `${target.path}#${anchor}`);
    if (files.includes(source) && !source.endsWith('.md')) {
      // The suffix makes browsers display a source file instead of downloading it.
      const path = source.endsWith('.png') ? source : `source/${source}.txt`;
      assets.set(source, path);
      return linkTo(path);
    }
    const isDirectory = files.some((one) => one.startsWith(posix.join(source, '/')));
    if (!isDirectory) broken.push(`${page.source}: ${link}`);
    return label;
  }

  const rewritten = pages.map((page) => ({
    ...page,
    text: page.text.replaceAll(codeOrLink, (match, label: string, link: string | undefined) =>
      link === undefined || /^[a-z]+:/.test(link) ? match : rewrite(page, label, link),
    ),
  }));
  if (broken.length > 0) throw new Error(`broken links:\n  ${broken.join('\n  ')}`);
  return { pages: rewritten, assets };
}

function pagesOf(source: string, text: string): Page[] {
  const location = source.startsWith('docs/') ? source.slice('docs/'.length) : `project/${source}`;
  const path = location.replace(/README\.md$/, 'index.md');
  if (source !== httpReference) return [{ source, path, title: titleOf(text), text }];
  const [introduction = '', ...sections] = text.split(/^(?=## )/m);
  const parts = sections.map((section) => {
    const title = titleOf(section);
    const [anchor] = anchorsOf(section);
    return { source, path: path.replace(/\.md$/, `/${anchor}.md`), title, text: section.replaceAll(/^#(?=#)/gm, '') };
  });
  const contents = parts.map((part) => `- [${part.title}](#${posix.basename(part.path, '.md')})\n`).join('');
  return [{ source, path, title: titleOf(text), text: introduction + contents }, ...parts];
}

function titleOf(text: string): string {
  return /^#+ (.+)$/m.exec(text)?.[1] ?? '';
}
