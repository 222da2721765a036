// SPDX-License-Identifier: Apache-2.0
import type { Revision } from '@shortlink/common/ids.ts';
import { textsField } from '../../lifecycle/fields-codec.ts';
import { ignoreReasons } from '../../lifecycle/transitions.ts';
import { deadReasons } from '../../links/rows/link.ts';
import type { Link } from '../../links/rows/link.ts';
import { field, variantCodecs } from '../rows/fields.ts';
import type { ValueOf, VariantOf } from '../rows/fields.ts';
import { streamResultFields } from './stream-result.ts';

/** The result of `createLinks`, without the fields that are already in the command. */
export interface CreatedLinks {
  /** The code of each requested link, including links that were not created because their code was taken. */
  readonly codes: Uint8Array;
  readonly codeLength: number;
  readonly createdAtMs: number;
  /** The revision of the first created link. The following links have consecutive revisions. */
  readonly firstRevision: Revision;
  /** The links that were not created, in request order. */
  readonly notCreated: readonly LinkNotCreated[];
}

export const notCreatedReasons = ['redraw', 'exhausted', 'keyUsed'] as const;

export interface LinkNotCreated {
  readonly row: number;
  /**
   * `redraw`: the code was taken after the leader generated it, but another code may be free. `exhausted`: the leader
   * found no free code. `keyUsed`: the shard already stores a result under the link's own idempotency key.
   */
  readonly reason: (typeof notCreatedReasons)[number];
}

/**
 * - `refused`: the key's revision did not match the write's condition.
 * - `lookAgain`: the key needs a cold check, so the gateway retries this write as a separate command.
 */
export const kvWriteVerdicts = ['done', 'refused', 'lookAgain'] as const;

/** The outcome of one operation in `kvWrites`. */
export interface KvWriteOutcome extends ValueOf<typeof outcomeField> {}
const outcomeField = field.struct({
  verdict: field.oneOf(kvWriteVerdicts),
  /** The revision after the write. For a rejected write, the key's current revision, or 0 if the key does not exist. */
  revision: field.varint,
  existed: field.flag,
});

/** The result of applying one command, such as the new link, or the reason why nothing was changed. */
export type CommandResult =
  | SingleResult
  /** `results` has the result of each part, in order. */
  | { readonly kind: 'atomicChange'; readonly revision: Revision; readonly results: readonly SingleResult[] }
  /** The transaction was rolled back, because the part at index `part` was rejected. */
  | { readonly kind: 'atomicChangeRefused'; readonly part: number; readonly reason: SingleResult };

/** The result of any command other than a transaction. */
export type SingleResult =
  | { readonly kind: 'link'; readonly link: Link }
  | { readonly kind: 'linksCreated'; readonly created: CreatedLinks }
  | VariantOf<typeof resultCodecs>;

/** The results whose encoding is a list of fields. `result-codec.ts` encodes the others. */
export const resultCodecs = variantCodecs('kind', {
  deleted: { number: 2, fields: { revision: field.varint } },
  /** A purge erased a link whose click series has `seriesRevision`. If the series is unknown, the result is `deleted`. */
  purged: { number: 26, fields: { revision: field.varint, seriesRevision: field.varint } },
  taken: { number: 3, fields: { dead: field.flag } },
  /**
   * The code was taken after the leader generated it, so the leader must generate another code. Not stored for retries.
   */
  redraw: { number: 4, fields: {} },
  /** The cold check is missing or stale, so the leader must repeat it. Not stored for retries. */
  lookAgain: { number: 15, fields: {} },
  /**
   * The command had no effect, because the shard is closed for resharding or is still being filled. Not stored for
   * retries.
   */
  moved: { number: 50, fields: {} },
  notFound: { number: 5, fields: {} },
  versionNotFound: { number: 23, fields: {} },
  blocked: { number: 24, fields: {} },
  /** The update would combine a redirect status with this option. */
  statusConflict: { number: 25, fields: { option: field.text } },
  gone: { number: 6, fields: { reason: field.oneOf(deadReasons) } },
  revisionMismatch: { number: 7, fields: { actual: field.varint } },
  idempotencyMismatch: { number: 8, fields: {} },
  kv: { number: 9, fields: { revision: field.varint, existed: field.flag } },
  kvBatch: { number: 10, fields: { revision: field.varint } },
  kvBatchMismatch: { number: 11, fields: { operation: field.varint, actual: field.varint } },
  kvWrites: { number: 19, fields: { outcomes: field.list(outcomeField) } },
  stream: { number: 20, fields: streamResultFields },
  collected: { number: 12, fields: {} },
  lifecycle: { number: 16, fields: { verdict: field.oneOf(['done', ...ignoreReasons]) } },
  holdings: { number: 17, fields: { kept: textsField } },
  nothing: { number: 13, fields: {} },
  stateHash: { number: 14, fields: { verdict: field.oneOf(['equal', 'different', 'unknown']) } },
});
