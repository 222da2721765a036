// SPDX-License-Identifier: Apache-2.0
import { decodeText } from '@shortlink/common/text/decode-text.ts';
import type { Logger } from 'pino';
import { WatchedFiles } from '../../adapters/system/watched-files.ts';

const defaultIntervalMs = 250;
/** The syntax of Kubernetes label values, because zones come from a label. */
const zoneName = /^[A-Za-z0-9](?:[A-Za-z0-9._-]{0,61}[A-Za-z0-9])?$/;
/** The value that the file contains if the machine has no zone. This value tells the node not to wait for a zone. */
const noZone = '-';

/** Watches the file that contains this node's zone. The file may be written after the node has started. */
export class ZoneFile {
  readonly #path: string;
  readonly #logger: Logger;
  readonly #file: WatchedFiles<string | undefined>;
  #zone: string | undefined;
  #listeners: ((zone: string) => void)[] = [];
  /** Whether the file has contained either a zone or `noZone`. */
  #isSettled = false;
  readonly #settled = Promise.withResolvers<void>();

  /** @throws Error if the file exists but cannot be read */
  constructor(path: string, logger: Logger, intervalMs = defaultIntervalMs) {
    this.#path = path;
    this.#logger = logger;
    this.#file = new WatchedFiles(
      [path],
      ([bytes]) => this.#parse(bytes),
      {
        onChange: (zone) => this.#update(zone),
        onError: (error) => logger.warn({ err: error }, 'cannot read the zone file'),
      },
      intervalMs,
    );
    this.#update(this.#file.value);
  }

  /** The zone most recently read from the file, or undefined if the file has never contained a zone. */
  get zone(): string | undefined {
    return this.#zone;
  }

  onZone(listener: (zone: string) => void): void {
    this.#listeners.push(listener);
  }

  /** Resolves once the file contains a zone or `noZone`, or after `waitMs`. Calls `onWaiting` if it has to wait. */
  async wait(waitMs: number, onWaiting: () => void): Promise<void> {
    if (this.#isSettled) return;
    onWaiting();
    const timer = setTimeout(this.#settled.resolve, waitMs);
    await this.#settled.promise;
    clearTimeout(timer);
    if (!this.#isSettled) {
      this.#logger.warn(
        { file: this.#path, waitedMs: waitMs },
        'zone unknown: timed out waiting for the zone file; continuing without a zone until it is written',
      );
    }
  }

  stop(): void {
    this.#file.stop();
    this.#listeners = [];
  }

  #parse(bytes: Buffer | undefined): string | undefined {
    const text = bytes === undefined ? '' : decodeText(bytes).trim();
    if (text === '' || text === noZone || zoneName.test(text)) return text === '' ? undefined : text;
    this.#logger.warn({ file: this.#path }, 'ignoring the zone file because it does not contain a valid zone');
    return undefined;
  }

  /** Keeps the previous zone if the file becomes empty, because the node has not moved. */
  #update(zone: string | undefined): void {
    if (zone === undefined) return;
    this.#isSettled = true;
    this.#settled.resolve();
    if (zone === noZone || zone === this.#zone) return;
    this.#logger.info({ zone, before: this.#zone }, 'node zone detected');
    this.#zone = zone;
    for (const listener of this.#listeners) listener(zone);
  }
}
