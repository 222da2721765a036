// SPDX-License-Identifier: Apache-2.0
import { mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { defined } from '@shortlink/common/assert.ts';
import { parse, stringify } from 'yaml';
import { root } from '../../harness/program.ts';
import type { Fields } from './tested-cluster.ts';
import type { World } from './world.ts';

/** Runs the commands of documentation pages verbatim, in the scenario's namespace. */
export class Manual implements Disposable {
  /** Maps the page's example values to the values that replace them. */
  readonly values = new Map<string, string>();
  /**
   * Called instead of the page's `helm` commands, because only the provider knows the chart's location and which images
   * to use.
   */
  helm: (() => Promise<void>) | undefined;
  readonly #world: World;
  readonly #text: string;
  readonly #directory = mkdtempSync(join(tmpdir(), 'shortlink-manual-'));

  constructor(world: World, ...pages: readonly string[]) {
    this.#world = world;
    this.#text = pages.map((page) => readFileSync(join(root, 'docs', page), 'utf8')).join('\n');
  }

  /** Parses the first YAML block under a heading. */
  yaml(heading: string): Fields & { readonly spec: Fields } {
    return parse(this.#block(heading, 'yaml', 0)) as Fields & { readonly spec: Fields };
  }

  /** Saves a file, so that later commands can refer to it by name. */
  save(name: string, object: Fields): void {
    writeFileSync(join(this.#directory, name), stringify(object));
    this.values.set(name, join(this.#directory, name));
  }

  /** Runs one of the shell code blocks under a heading, and returns the output of each kubectl command. */
  async run(heading: string, block = 0): Promise<string[]> {
    const outputs: string[] = [];
    for (const line of this.#block(heading, 'sh', block).trim().split('\n')) {
      const [program, ...words] = line.split(' ').map((word) => word.replace(/^'(.*)'$/, '$1'));
      if (program === 'helm' && this.helm !== undefined) {
        await this.helm();
        continue;
      }
      if (program !== 'kubectl') throw new Error(`not a kubectl command: ${line}`);
      outputs.push(await this.#world.provider.kubectl(...words, '-n', this.#world.namespace));
    }
    return outputs;
  }

  [Symbol.dispose](): void {
    rmSync(this.#directory, { recursive: true, force: true });
  }

  #block(heading: string, language: string, index: number): string {
    const section = defined(this.#text.split(`# ${heading}\n`)[1], heading).split(/^#+ /m)[0] ?? '';
    const blocks = [...section.matchAll(new RegExp(`^\`\`\`${language}\n(.*?)^\`\`\``, 'gms'))];
    let text = defined(blocks[index]?.[1], `${language} block ${index} of "${heading}"`);
    for (const [example, value] of this.values) text = text.replaceAll(example, value);
    return text;
  }
}
