// SPDX-License-Identifier: Apache-2.0
import { fromUtf8 } from '@shortlink/common/bytes.ts';
import type { Change } from '../changes.ts';
import type { Interest } from '../interest.ts';
import { resetToken } from '../watch-token.ts';
import type { Watch, WatchEvent } from '../watch.ts';
import type { WatchService } from '../watches.ts';

/**
 * A client's copy of the watched data. The entries are:
 * - for a link, `/<code>` and its URL;
 * - for a key, `<key>` and its value;
 * - for a stream, `stream <name>` and its next message number.
 */
export type Known = Map<string, string>;

/** A client that keeps a copy of the watched data and reconnects with its last token. */
export class WatchingClient {
  readonly known: Known = new Map();
  readonly events: WatchEvent[] = [];
  /** Called at each bookmark with the client's copy of the data and the bookmark's token. */
  onMark: (known: Known, token: string) => void = () => {};
  token: string | undefined;
  error: unknown;
  #watch: Watch | undefined;
  #changesLeft = Infinity;
  #isReading = true;
  #resume: () => void = () => {};

  connect(watches: WatchService, interest: Interest): void {
    this.#watch?.close();
    const watch = watches.open(interest, this.token);
    this.#watch = watch;
    void this.#follow(watch);
  }

  get isConnected(): boolean {
    return this.#watch !== undefined;
  }

  /**
   * Breaks the connection after `changes` more changes, before the client has stored the token of the current event.
   */
  breakAfter(changes: number): void {
    this.#changesLeft = changes;
  }

  /** Stops reading events, like a hung client. */
  hang(): void {
    this.#isReading = false;
  }

  resume(): void {
    this.#isReading = true;
    this.#resume();
  }

  close(): void {
    this.#watch?.close();
    this.#watch = undefined;
  }

  async #follow(watch: Watch): Promise<void> {
    try {
      for (;;) {
        if (!this.#isReading) await new Promise<void>((resolve) => (this.#resume = resolve));
        const event = await watch.next();
        // Events that arrive after the connection broke are lost.
        if (event === undefined || this.#watch !== watch) return;
        this.#take(event);
      }
    } catch (error) {
      this.error = error;
    }
  }

  #take(event: WatchEvent): void {
    this.events.push(event);
    if (event.type === 'reset') {
      this.known.clear();
      this.token = undefined;
      return;
    }
    for (const change of event.type === 'changes' ? event.changes : []) {
      const [name, value] = stateOf(change);
      if (value === undefined) this.known.delete(name);
      else this.known.set(name, value);
      if (--this.#changesLeft > 0) continue;
      this.#changesLeft = Infinity;
      this.token ??= resetToken;
      return this.close();
    }
    this.token = event.token;
    if (event.type === 'mark') this.onMark(this.known, event.token);
  }
}

function stateOf(change: Change): [name: string, value: string | undefined] {
  if (change.kind === 'link') return [`/${change.code}`, change.link?.url];
  if (change.kind === 'key') return [fromUtf8(change.key), change.row && fromUtf8(change.row.value)];
  return [`stream ${change.name}`, change.head && `${change.head.next}`];
}
