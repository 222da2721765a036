// SPDX-License-Identifier: Apache-2.0

/** The three promises at the top of docs/guarantees.md, and the growth that the century test limits. */
export type Guarantee = 'current backups restore' | 'restored clusters work' | 'clusters recover' | 'bounded growth';

export class Violation extends Error {
  override readonly name = 'Violation';
  readonly guarantee: Guarantee;

  constructor(guarantee: Guarantee, cause: unknown) {
    super(cause instanceof Error ? cause.message : String(cause), { cause });
    this.guarantee = guarantee;
  }
}
