// SPDX-License-Identifier: Apache-2.0
// Declares the command that writes to a stream.
import type { MessageParts } from '../../rows/message-parts.ts';
import type { StreamSettings } from '../../rows/stream-head.ts';
import type { ColdLookupResult } from '../base/cold-lookup.ts';
import type { Dedup } from '../base/dedup.ts';

export interface Producer {
  readonly id: string;
  readonly epoch: number;
  /** Counts the batches of an epoch from 0. */
  readonly sequence: number;
}

export interface AppendStream {
  readonly type: 'appendStream';
  readonly dedup: Dedup;
  readonly name: string;
  /** Names the cluster, so that numbers are not given twice after a rebuild from its bucket. */
  readonly lineage: number;
  /** The count of rebuilds of the cluster; undefined: none. */
  readonly rebuilds?: number | undefined;
  /** Creates the stream if there is none; undefined: it must exist. */
  readonly create: StreamSettings | undefined;
  /** Writes nothing to a stream that exists: it must have the settings of `create`. */
  readonly onlyCreates: boolean;
  /** As `encodeMessages` gives them; there may be none. */
  readonly messages: Uint8Array;
  readonly closes: boolean;
  /** That the stream must have; undefined: any. */
  readonly contentType: string | undefined;
  /** Number that the first message must get; undefined: any. */
  readonly expected: number | undefined;
  readonly order: string | undefined;
  readonly fence: string | undefined;
  readonly producer: Producer | undefined;
  /** Whether each message is a JSON value. Without it a stream of JSON takes none. */
  readonly isJson?: boolean | undefined;
  /** What the stream may hold with these messages; undefined: as much as it likes. */
  readonly maxBytes?: number | undefined;
  /** The value of the one message, if it is large: it is in a hidden stream already. */
  readonly parts?: Pick<MessageParts, 'id' | 'bytes'> | undefined;
  readonly cold?: ColdLookupResult | undefined;
  readonly coldProducer?: ColdLookupResult | undefined;
  readonly coldParts?: ColdLookupResult | undefined;
}
