// SPDX-License-Identifier: Apache-2.0
// This directory is JavaScript, because only `make docs` installs the packages that a type check would need.
import mermaid from 'mermaid';
import { defineConfig } from 'vitepress';
import { anchorOf } from '../anchors.ts';
import sidebar from '../dist/sidebar.json';
import { searchWeightOf } from '../search-weight.ts';

await mermaid.preload({ types: ['flowchart', 'sequence'] });

export default defineConfig({
  title: 'shortlink',
  description: 'A self-hosted, highly available URL shortener for teams.',
  srcDir: 'dist',
  cacheDir: 'node_modules/.cache',
  metaChunk: true,
  // Pages link to the console of a local cluster.
  ignoreDeadLinks: [/^http:\/\/(?:localhost|127\.0\.0\.1)\b/],
  transformHead: ({ siteData }) => [['link', { rel: 'icon', href: `${siteData.base}logo.svg` }]],
  // The search index is one large file, which loads on the first search.
  vite: { build: { chunkSizeWarningLimit: 4000 } },
  markdown: { anchor: { slugify: anchorOf }, attrs: { disable: true }, config: renderLikeGitHub },
  themeConfig: {
    logo: '/logo.svg',
    nav: [
      { text: 'Quickstart', link: '/quickstart' },
      { text: 'Operations', link: '/operations/' },
      { text: 'HTTP API', link: '/reference/http-api' },
    ],
    sidebar,
    outline: [2, 3],
    search: {
      provider: 'local',
      options: { detailedView: true, miniSearch: { searchOptions: { boostDocument: searchWeightOf } } },
    },
  },
});

/** Draws Mermaid diagrams, and keeps Vue from interpreting `<placeholder>` and `{{ }}` in text. */
function renderLikeGitHub({ renderer: { rules }, utils }) {
  rules.html_inline = (tokens, i) =>
    /^<(?:br>|!--)/.test(tokens[i].content) ? tokens[i].content : utils.escapeHtml(tokens[i].content);
  const { fence } = rules;
  rules.fence = (tokens, i, ...rest) => {
    if (tokens[i].info !== 'mermaid') return fence(tokens, i, ...rest);
    const { svg } = mermaid.renderSync(tokens[i].content);
    return `<img class="diagram" alt="Diagram" src="data:image/svg+xml;base64,${Buffer.from(svg).toString('base64')}">`;
  };
  for (const name of ['text', 'code_inline']) {
    const render = rules[name];
    rules[name] = (...args) => {
      const html = render(...args);
      return html.includes('{{') ? `<span v-pre>${html}</span>` : html;
    };
  }
}
