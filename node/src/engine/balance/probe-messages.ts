// SPDX-License-Identifier: Apache-2.0
// Defines the requests that ask a shard's leader for its load and for split keys (cuts).
import {
  hasFields,
  isBytes,
  isCount,
  isListOf,
  isObjectOf,
  isOneOf,
  isOptional,
  isText,
} from '@shortlink/common/shape.ts';
import type { Checked, Shape } from '@shortlink/common/shape.ts';
import type { Cut, HotKey, KeySpan } from '../../core/balance/key-sample.ts';
import { isShardLoad } from '../../core/cluster/shard-load.ts';
import type { LoadReport } from '../../ports/admin.ts';

export interface CutRequest extends Checked<typeof isCutRequest> {}
export const isCutRequest = isObjectOf({
  by: isOneOf('load', 'size'),
  keepTogether: isOptional(hasFields<KeySpan>({ first: isBytes, last: isBytes })),
});

export type ProbeCommand = { readonly type: 'load' } | ({ readonly type: 'cut' } & CutRequest);

/** `cut` is undefined if the keys cannot be divided. */
export interface CutReport extends Checked<typeof isCutReport> {}
export const isCutReport = isObjectOf({ cut: isOptional(hasFields<Cut>({ at: isBytes, smallerPercent: isCount })) });

export const isLoadReport: Shape<LoadReport> = hasFields<LoadReport>({
  shard: isCount,
  nodeId: isText,
  load: isShardLoad,
  hotKeys: isListOf(hasFields<HotKey>({ key: isBytes, percent: isCount })),
  medianKey: isOptional(isBytes),
});
