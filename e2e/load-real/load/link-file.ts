// SPDX-License-Identifier: Apache-2.0
import { once } from 'node:events';
import { createReadStream, createWriteStream } from 'node:fs';
import type { WriteStream } from 'node:fs';
import { createInterface } from 'node:readline';

/** An acknowledged link. */
export interface CreatedLink {
  /** The index of the API endpoint that created the link. */
  readonly api: number;
  readonly code: string;
  /** The expected redirect location, normalized as it would be by a browser. */
  readonly url: string;
}

/**
 * Writes created links to disk, because millions of them do not fit in memory. Each link is stored as one line of
 * space-separated fields. This is safe because codes and URLs contain no spaces.
 */
export class LinkFileWriter {
  readonly #stream: WriteStream;

  constructor(path: string) {
    this.#stream = createWriteStream(path);
  }

  async write(links: readonly CreatedLink[]): Promise<void> {
    const text = links.map(({ api, code, url }) => `${api} ${code} ${url}\n`).join('');
    if (!this.#stream.write(text)) await once(this.#stream, 'drain');
  }

  async close(): Promise<void> {
    this.#stream.end();
    await once(this.#stream, 'close');
  }
}

export async function* readLinkFile(path: string): AsyncGenerator<CreatedLink> {
  for await (const line of createInterface({ input: createReadStream(path), crlfDelay: Infinity })) {
    const [api = '', code = '', url = ''] = line.split(' ');
    yield { api: Number(api), code, url };
  }
}
