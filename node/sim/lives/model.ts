// SPDX-License-Identifier: Apache-2.0

/** A link's destination, or undefined if the link does not redirect. */
export type Destination = string | undefined;

interface Write {
  readonly url: Destination;
  /** Infinity if the request failed, in which case it may or may not have taken effect. */
  readonly acknowledgedAtMs: number;
}

const unwritten: Write = { url: undefined, acknowledgedAtMs: -Infinity };

/** Records what clients sent, and the true time at which it was acknowledged. It knows nothing about the cluster. */
export class Model {
  readonly #writes = new Map<string, readonly Write[]>();
  readonly #expiriesMs = new Map<string, number>();

  get codes(): readonly string[] {
    return [...this.#writes.keys()];
  }

  record(code: string, write: Write, expiresAtMs?: number): void {
    this.#writes.set(code, [...(this.#writes.get(code) ?? [unwritten]), write]);
    if (expiresAtMs !== undefined) this.#expiriesMs.set(code, expiresAtMs);
  }

  /** Returns the destinations that a link may have in a cluster that has every write acknowledged by `asOfMs`. */
  allowed(code: string, asOfMs: number, nowMs: number): readonly Destination[] {
    const writes = this.#writes.get(code) ?? [unwritten];
    const required = writes.findLastIndex(({ acknowledgedAtMs }) => acknowledgedAtMs <= asOfMs);
    const urls = writes.slice(required).map(({ url }) => url);
    return nowMs < (this.#expiriesMs.get(code) ?? Infinity) ? urls : [...urls, undefined];
  }

  /** After a restore to `asOfMs`, the later writes are as uncertain as those that were never acknowledged. */
  rollBack(asOfMs: number): void {
    const rolledBack = (write: Write): Write =>
      write.acknowledgedAtMs <= asOfMs ? write : { ...write, acknowledgedAtMs: Infinity };
    for (const [code, writes] of this.#writes) this.#writes.set(code, writes.map(rolledBack));
  }
}
