// SPDX-License-Identifier: Apache-2.0
// Bundles the programs for the npm package and the container images (ADR 0006). Each thread gets its own bundle, which
// contains only the code that the thread can reach. To find the threads, the bundler searches for `new URL('….ts',
// import.meta.url)` expressions. Names and line breaks are preserved, so stack traces are readable without source maps.
import { execFileSync } from 'node:child_process';
import { copyFileSync, mkdirSync, writeFileSync } from 'node:fs';
import { basename, dirname, join, relative } from 'node:path';
import { build } from 'rolldown';
import type { OutputOptions, Plugin } from 'rolldown';
import { licensesOf, sbomOf } from './licenses.ts';

/** Writes the CLI and its threads to `out/node`, the console to `out/console`, and the binding loader to `out/rocksdb`. */
export async function bundleNode(root: string, out: string): Promise<void> {
  const program = await bundleProgram(root, 'node/src/cli/main.ts', join(out, 'node'));
  const browser = bundleConsole(root, join(out, 'console'));
  const loader = await bundleBindingLoader(join(root, 'node_modules/rocksdb'), join(out, 'rocksdb'));
  writeNotices(out, [...program, ...browser, ...loader]);
}

/** Writes the operator to `out/operator`. */
export async function bundleOperator(root: string, out: string): Promise<void> {
  writeNotices(out, await bundleProgram(root, 'operator/src/main.ts', join(out, 'operator')));
}

/**
 * Bundles `entry`, and every module that it starts by URL, into `dir`, which must be directly below the installation's
 * root. @returns the paths of the bundled modules
 */
export async function bundleProgram(root: string, entry: string, dir: string): Promise<string[]> {
  const entries = new Set([join(root, entry)]);
  const modules: string[] = [];
  // The plugin adds entries during this loop.
  for (const input of entries) {
    const { output } = await build({
      cwd: root,
      input,
      platform: 'node',
      plugins: [relocate(root, entries)],
      // Without this option, shared code moves into the entry chunk, and other chunks import it from there. The entry
      // chunk then deadlocks if it awaits the import of such a chunk.
      preserveEntrySignatures: 'strict',
      onLog: (level, log, handle) => handle(log.code === 'UNRESOLVED_IMPORT' ? 'error' : level, log),
      output: outputOptions(root, dir, basename(input, '.ts')),
    });
    modules.push(...output.flatMap((file) => (file.type === 'chunk' ? file.moduleIds : [])));
  }
  return modules;
}

function outputOptions(root: string, dir: string, name: string): OutputOptions {
  return {
    dir,
    format: 'esm',
    entryFileNames: `${name}.mjs`,
    chunkFileNames: `${name}.[name].mjs`,
    comments: false,
    // V8 keeps each script's source in memory. A single character outside Latin-1 makes V8 use two bytes per character
    // for the whole script, so the output is restricted to ASCII.
    minify: { compress: false, mangle: false, codegen: { removeWhitespace: false, asciiOnly: true } },
    // Node.js reads source maps only with --enable-source-maps.
    sourcemap: true,
    sourcemapExcludeSources: true,
    sourcemapPathTransform: (path) => join('..', relative(root, join(dir, path))),
  };
}

/**
 * Returns a plugin that rewrites paths relative to a module's source file, so that they still resolve from the bundle.
 * Line numbers do not change, so the source map stays valid.
 */
function relocate(root: string, entries: Set<string>): Plugin {
  const rewrite = (code: string, id: string): string =>
    code
      .replaceAll(/(?<=new URL\(')[^']+\.ts(?=', import\.meta\.url\))/g, (path) => {
        entries.add(join(dirname(id), path));
        return `${basename(path, '.ts')}.mjs`;
      })
      .replaceAll('import.meta.dirname', `(import.meta.dirname + '/../${relative(root, dirname(id))}')`)
      .replaceAll("require.resolve('rocksdb/", "require.resolve('../rocksdb/");
  return {
    name: 'relocate',
    transform: {
      filter: { code: 'import.meta' },
      handler: (code, id) =>
        relative(root, id).includes('node_modules') ? undefined : { code: rewrite(code, id), map: null },
    },
  };
}

function bundleConsole(root: string, out: string): readonly string[] {
  const json = execFileSync(process.execPath, [join(root, 'console/build.ts')], {
    encoding: 'utf8',
    maxBuffer: 2 ** 26,
  });
  const { files, modules } = JSON.parse(json) as { readonly files: unknown; readonly modules: readonly string[] };
  mkdirSync(out, { recursive: true });
  writeFileSync(join(out, 'bundle.json'), JSON.stringify({ files }));
  return modules;
}

/**
 * Bundles the loader of the RocksDB binding. At run time, the loader selects a build from the `prebuilds` directory
 * next to it.
 */
async function bundleBindingLoader(from: string, out: string): Promise<readonly string[]> {
  const { output } = await build({
    input: join(from, 'binding.js'),
    platform: 'node',
    output: { file: join(out, 'binding.js'), format: 'cjs' },
  });
  copyFileSync(join(from, 'package.json'), join(out, 'package.json'));
  return output[0].moduleIds;
}

function writeNotices(out: string, modules: readonly string[]): void {
  writeFileSync(join(out, 'LICENSES-npm'), licensesOf(modules));
  writeFileSync(join(out, 'npm.cdx.json'), sbomOf(modules));
}
