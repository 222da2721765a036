// SPDX-License-Identifier: Apache-2.0
// Renders docs/team-setup.md as a page of the console, so that the setup checklist can link to the guide of this release
// without depending on another host. The guide uses only headings, paragraphs, code, bold text and links.
import { readFileSync } from 'node:fs';
import { join } from 'node:path';

export function renderGuide(): string {
  const markdown = readFileSync(join(import.meta.dirname, '../docs/team-setup.md'), 'utf8');
  const parts = markdown
    .replaceAll('&', '&amp;')
    .replaceAll('<', '&lt;')
    .split(/^```\w*\n/m);
  const blocks = parts.flatMap((part, i) =>
    i % 2 === 1 ? `<pre class="secret" tabindex="0">${part}</pre>` : part.trim().split('\n\n').map(blockOf),
  );
  return `<!doctype html>
<html lang="en">
<meta charset="utf-8">
<meta name="viewport" content="width=device-width, initial-scale=1">
<title>Set up for a team · Shortlink</title>
<link rel="icon" href="logo.svg">
<link rel="stylesheet" href="console.css">
<main class="guide card stack">${blocks.join('\n')}</main>
</html>`;
}

function blockOf(text: string): string {
  if (text.startsWith('# ')) return `<h1>${text.slice(2)}</h1>`;
  if (text.startsWith('## ')) return `<h2 id="step-${Number.parseInt(text.slice(3), 10)}">${text.slice(3)}</h2>`;
  const html = text
    .replaceAll(/`(.+?)`/g, '<code>$1</code>')
    .replaceAll(/\*\*(.+?)\*\*/g, '<strong>$1</strong>')
    // The node does not serve the other pages of the manual, so they are only named.
    .replaceAll(/\[(.+?)\]\(([^#)]+).*?\)/g, '$1 <span class="muted">(docs/$2)</span>');
  return `<p>${html}</p>`;
}
