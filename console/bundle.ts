// SPDX-License-Identifier: Apache-2.0
import { readdirSync, readFileSync } from 'node:fs';
import { join } from 'node:path';
import { build } from 'rolldown';
import type { Plugin, PreRenderedChunk } from 'rolldown';
import { fontModule, readFont } from './font.ts';
import { renderGuide } from './guide.ts';
import { pictureModules, readPictures } from './pictures.ts';

interface BundledConsole {
  /** File contents by name. Fonts and PNG images are in Base64. */
  readonly files: Readonly<Record<string, string>>;
  /** The paths of the bundled modules. */
  readonly modules: readonly string[];
}

const copySuffix = '?console';

/** Gives the console its own copy of fflate, because the script of the workbook parser must import no other script. */
const separateZipWriter: Plugin = {
  name: 'separate-zip-writer',
  resolveId: {
    filter: { id: /^fflate$/ },
    async handler(source, importer) {
      if (importer?.startsWith(join(import.meta.dirname, 'src')) !== true) return null;
      const resolved = await this.resolve(source, importer);
      return resolved && resolved.id + copySuffix;
    },
  },
  load: {
    filter: { id: /\?console$/ },
    handler: (id) => readFileSync(id.slice(0, -copySuffix.length), 'utf8'),
  },
};

export async function bundleConsole(): Promise<BundledConsole> {
  const { output } = await build({
    cwd: import.meta.dirname,
    input: 'src/main.tsx',
    platform: 'browser',
    tsconfig: 'tsconfig.json',
    write: false,
    plugins: [separateZipWriter],
    output: {
      format: 'esm',
      minify: true,
      entryFileNames: 'console.js',
      chunkFileNames,
      // Keeps the modules that later scripts share with the first one in that script.
      codeSplitting: { groups: [{ name: 'main', tags: ['$initial'] }] },
    },
  });
  const scripts = output.filter((file) => file.type === 'chunk');
  const modules = [...scripts.flatMap(({ moduleIds }) => moduleIds), ...pictureModules, fontModule];
  const font = readFont();
  const files = {
    ...readFolder('public'),
    ...readPictures(),
    ...font.files,
    ...Object.fromEntries(scripts.map(({ fileName, code }) => [fileName, code])),
    'console.css': [font.css, ...Object.values(readFolder('styles'))].join('\n'),
    'setup.html': renderGuide(),
    'licenses.txt': licensesOf(modules),
  };
  return { files, modules };
}

/**
 * During a rolling upgrade, a script that loads later can be requested from a node of another release. A library works
 * with any release. The console's own code imports minified names from the first script, so its file name has a hash.
 */
function chunkFileNames({ facadeModuleId }: PreRenderedChunk): string {
  return facadeModuleId?.includes('/node_modules/') ? 'console-[name].js' : 'console-[name].[hash].js';
}

/** Alphabetical order is also the cascade order of the stylesheets. */
function readFolder(name: string): Record<string, string> {
  const folder = join(import.meta.dirname, name);
  const files = readdirSync(folder).toSorted();
  const read = (file: string): string => readFileSync(join(folder, file), file.endsWith('.png') ? 'base64' : 'utf8');
  return Object.fromEntries(files.map((file) => [file, read(file)]));
}

/** Includes indirect dependencies, because their code is served too. */
function licensesOf(modules: readonly string[]): string {
  const matches = modules.flatMap((path) => [...path.matchAll(/^\/.*\/node_modules\/((?:@[^/]+\/)?[^/]+)/g)]);
  const packages = new Map(matches.map(([directory, name]) => [directory, name]));
  const texts = [...packages].flatMap(([directory, name]) =>
    readdirSync(directory)
      .filter((file) => /^licen[cs]e/i.test(file))
      .map((file) => `${name}\n\n${readFileSync(join(directory, file), 'utf8')}`),
  );
  return texts.toSorted().join('\n');
}
