// SPDX-License-Identifier: Apache-2.0
// Specifies the reads of a stream's messages and of stream names.
import { textOrUndefined } from '@shortlink/common/bytes.ts';
import { streamPoint } from '../rows/stream-keys.ts';
import type { ReadSpec } from './base/read-spec.ts';
import { readCodecs } from './base/reads.ts';
import type { ReadOpOf } from './base/reads.ts';
import { listStreams } from './list-stream-names.ts';
import { readStream } from './read-stream.ts';

export const streamRead: ReadSpec<ReadOpOf<'stream'>> = {
  ...readCodecs.stream,
  revealedLink: ({ name }) => {
    const code = textOrUndefined(streamPoint(name));
    return code === undefined ? 'none' : { code };
  },
  routingKey: ({ name }) => streamPoint(name),
  execute: (operation, tiers, { state }) => readStream(tiers, operation, state.timeMs, state.heldAtMs),
};

export const streamsRead: ReadSpec<ReadOpOf<'streams'>> = {
  ...readCodecs.streams,
  revealedLink: () => 'none',
  execute: (operation, tiers, { state }) => listStreams(tiers, operation, state.timeMs),
};
