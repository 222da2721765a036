// SPDX-License-Identifier: Apache-2.0
// Builds the page that draws dashboards. Grafana's packages need 450 MB, so they are installed only on first use.
import { cpSync, readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { build } from 'rolldown';
import { installNpmPackages } from '../ci/tool-cache.ts';

const version = '13.2.2';
const font = 'node_modules/@fontsource-variable/inter/files/inter-latin-wght-normal.woff2';

const html = `<!doctype html>
<meta charset="utf-8">
<style>@font-face { font-family: Inter; font-weight: 100 900; src: url(public/fonts/inter/Inter-Regular.woff2); }</style>
<main></main>
<script>window.process = { env: {} }; window.global = window;</script>
<script src="page.js"></script>
`;

/** Writes `index.html` and the files that it loads. */
export async function buildSite(directory: string): Promise<void> {
  const packages = ['data', 'schema', 'ui'].map((name) => `@grafana/${name}@${version}`);
  const modules = join(await installNpmPackages(`grafana-${version}`, packages), 'node_modules');
  await build({
    input: join(import.meta.dirname, 'page.jsx'),
    platform: 'browser',
    logLevel: 'silent',
    tsconfig: false,
    resolve: { modules: ['node_modules', modules] },
    moduleTypes: { '.css': 'js', '.svg': 'dataurl', '.ttf': 'empty' },
    transform: { define: { 'process.env.NODE_ENV': '"production"' } },
    plugins: [{ name: 'styles', load: (id) => (id.endsWith('.css') ? styleScript(readFileSync(id, 'utf8')) : null) }],
    output: { file: join(directory, 'page.js'), format: 'iife', codeSplitting: false },
  });
  cpSync(join(modules, '@grafana/ui/dist/public/img'), join(directory, 'public/build/img'), { recursive: true });
  for (const weight of ['Regular', 'Medium'])
    cpSync(join(import.meta.dirname, '../..', font), join(directory, `public/fonts/inter/Inter-${weight}.woff2`));
  writeFileSync(join(directory, 'index.html'), html);
}

function styleScript(css: string): string {
  return `document.head.appendChild(document.createElement('style')).textContent = ${JSON.stringify(css)};`;
}
