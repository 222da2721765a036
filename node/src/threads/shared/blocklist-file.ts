// SPDX-License-Identifier: Apache-2.0
// Reads `links.blocklistFile`, and reads it again when it changes. Unlike `WatchedFiles`, this never holds the whole file,
// which can be large, and lets the thread serve requests between its pieces.
import { createReadStream } from 'node:fs';
import { decodePieces } from '@shortlink/common/text/decode-text.ts';
import type { Logger } from 'pino';
import { isNotFound } from '../../adapters/system/atomic-file.ts';
import { versionOf } from '../../adapters/system/file-snapshot.ts';
import type { Config } from '../../config/options.ts';
import { Blocklist } from '../../services/links/blocklist/blocklist.ts';
import type { HostTable } from '../../services/links/blocklist/host-table.ts';
import { BlocklistParser } from '../../services/links/blocklist/parse-blocklist.ts';
import type { ParsedBlocklist } from '../../services/links/blocklist/parse-blocklist.ts';

export interface BlocklistFileOptions {
  readonly path: string;
  /** The limit on the size of the table. */
  readonly maxBytes: number;
  readonly logger: Pick<Logger, 'info' | 'warn'>;
  /** Called with each valid version. */
  readonly onTable: (table: HostTable) => void;
}

const pollMs = 1000;

/** Returns an empty list for a thread, or undefined if the node has no file. */
export function blocklistOf({ blocklistFile, blocklistExemptions }: Config['links']): Blocklist | undefined {
  return blocklistFile === '' ? undefined : new Blocklist(blocklistExemptions);
}

export class BlocklistFile {
  readonly #options: BlocklistFileOptions;
  #timer: NodeJS.Timeout | undefined;
  #isStopped = false;
  /** The version of the file at the previous poll. */
  #seenVersion: string | undefined;
  /** The last version that was found to be valid or damaged. */
  #judgedVersion: string | undefined;
  #hasTable = false;
  #failure: string | undefined;

  constructor(options: BlocklistFileOptions) {
    this.#options = options;
  }

  /** Why the current version of the file is not in use. */
  get problem(): string | undefined {
    if (this.#failure === undefined) return undefined;
    const effect = this.#hasTable ? 'its previous version stays in use' : 'it blocks no hosts';
    return `cannot use the blocklist ${this.#options.path}, so ${effect}: ${this.#failure}`;
  }

  /** Resolves after the first attempt to read the file, whether or not that succeeds. */
  async start(): Promise<void> {
    await this.poll();
    if (!this.#isStopped) this.#timer = setTimeout(() => void this.start(), pollMs).unref();
  }

  stop(): void {
    this.#isStopped = true;
    clearTimeout(this.#timer);
  }

  /** Except at first, a version is read only when two polls have seen it, because its writer may not have finished. */
  async poll(): Promise<void> {
    const { path, logger, onTable } = this.#options;
    try {
      const version = versionOf([path]);
      const isSettled = (this.#seenVersion ?? version) === version;
      this.#seenVersion = version;
      if (!isSettled || version === this.#judgedVersion) return;
      const { table, entries, warning } = await this.#read(version);
      if (this.#hasTable && version !== versionOf([path])) return;
      onTable(table);
      this.#hasTable = true;
      this.#failure = undefined;
      logger.info({ entries }, 'loaded the blocklist');
      if (warning !== undefined) logger.warn({}, `ignored a part of the blocklist: ${warning}`);
    } catch (error) {
      // A system error can end without a new version, for example after a chmod, so the file is read again.
      if (isSystemError(error)) this.#judgedVersion = undefined;
      this.#failure = isNotFound(error) ? 'the file does not exist' : (error as Error).message;
    }
  }

  async #read(version: string): Promise<ParsedBlocklist> {
    this.#judgedVersion = version;
    const parser = new BlocklistParser(this.#options.maxBytes);
    for await (const text of decodePieces(createReadStream(this.#options.path))) parser.push(text);
    return parser.finish();
  }
}

function isSystemError(error: unknown): boolean {
  return error instanceof Error && ('syscall' in error || isSystemError(error.cause));
}
