// SPDX-License-Identifier: Apache-2.0
// Says which links may have been changed together with what a read returns: one log entry changes a link, a key and streams.
import { textOrUndefined } from '@shortlink/common/bytes.ts';
import { streamPoint } from '../rows/stream-keys.ts';
import type { ReadOp } from './reads.ts';

/** Returns the code of the link; true: of any link; false: of none. */
export function linkBeside(operation: ReadOp): string | boolean {
  switch (operation.type) {
    case 'link':
      return operation.code;
    case 'kvGet':
      return textOrUndefined(operation.key) ?? false;
    case 'stream':
      return textOrUndefined(streamPoint(operation.name)) ?? false;
    case 'links':
    case 'kvRange':
    case 'changedRows':
      return true;
    default:
      return false;
  }
}
