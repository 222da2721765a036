// SPDX-License-Identifier: Apache-2.0
import { describeShare } from './memory-shares.ts';
import type { NodeOptionTable } from './node-option-spec.ts';

const mebibyte = 1024 * 1024;

/** Options for the buffers that hold additions to series. */
export const counterOptions = {
  'counters.flushMs': {
    field: undefined,
    kind: 'durationMs',
    default: 2000,
    min: 10,
    max: 60_000,
    help: 'Interval at which buffered additions to series are committed. A crash loses the additions of one interval; a longer interval needs fewer writes.',
  },
  'counters.maxBytes': {
    field: undefined,
    kind: 'bytes',
    derived: describeShare('counters.maxBytes'),
    min: 64 * 1024,
    max: 1024 * mebibyte,
    help: 'Memory for uncommitted additions to series, per buffer. When it is full, further additions are rejected.',
  },
} as const satisfies NodeOptionTable;
