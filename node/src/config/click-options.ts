// SPDX-License-Identifier: Apache-2.0
import { dayMs, hourMs } from '@shortlink/common/durations.ts';
import { checkAddressRange } from './addresses.ts';
import { describeShare } from './memory-shares.ts';
import type { NodeOptionTable } from './node-option-spec.ts';

/** Options for click analytics. */
export const clickOptions = {
  'clicks.enabled': {
    field: 'spec.clicks.enabled',
    kind: 'enum',
    values: ['auto', 'true', 'false'],
    default: 'auto',
    help: 'Count the redirects that this node serves. With auto, counting is on, except in some upgraded clusters.',
  },
  'clicks.foldMs': {
    field: 'spec.clicks.foldInterval',
    kind: 'durationMs',
    default: hourMs,
    min: 1000,
    max: dayMs,
    help: 'Longest interval between folds, which move committed clicks into the rows of their links. It applies while many distinct links are visited; otherwise folds run every minute. A longer interval saves writes, but slows down statistics.',
  },
  'clicks.ignoreNetworks': {
    field: 'spec.clicks.ignoreNetworks',
    kind: 'list',
    default: [],
    maxItems: 1000,
    unit: 'IP address or CIDR range',
    check: checkAddressRange,
    help: 'Networks whose visits are redirected but not counted. They still use up a visit limit. Behind a proxy, also set redirect.trustedProxies.',
  },
  'clicks.ignoreParameter': {
    field: 'spec.clicks.ignoreParameter',
    kind: 'string',
    default: '',
    check: (name) =>
      /^[\w.-]{0,64}$/.test(name)
        ? undefined
        : 'must be a name of up to 64 letters, digits, dots, hyphens and underscores, without ? or a value',
    help: 'The name of a query parameter, such as nocount. Visits that have it are redirected but not counted. They still use up a visit limit.',
  },
  'clicks.indexBytes': {
    field: undefined,
    kind: 'bytes',
    default: 2 ** 40,
    min: 0,
    max: 2 ** 40,
    help: 'Upper limit on the disk space of the click index, which statistics of many links need. The index also stays within its share of the volume. Above either limit, the oldest days are left out. 0 disables the index.',
  },
  'clicks.keepDays': {
    field: 'spec.clicks.keepDays',
    kind: 'int',
    default: 0,
    min: 0,
    max: 36_500,
    unit: 'days',
    help: 'How long the statistics of a day are kept. Older ones are deleted, even if they were counted before this was set. All-time totals are not affected. 0 keeps them indefinitely.',
  },
  'clicks.maxFlushMs': {
    field: 'spec.clicks.maxFlushInterval',
    kind: 'durationMs',
    default: 20_000,
    min: 0,
    max: 60_000,
    help: 'Longest interval between commits of click counts, which applies while many distinct links are visited. A crash loses the clicks of one interval. With 0, the interval is always counters.flushMs.',
  },
  'clicks.queueBytes': {
    field: 'spec.clicks.queueSize',
    kind: 'bytes',
    derived: describeShare('clicks.queueBytes'),
    min: 64 * 2 ** 10,
    max: 2 ** 30,
    help: 'Memory per redirect thread for visits that are waiting to be counted. Each visit takes as much memory as its request headers. Visits that do not fit are redirected but not counted.',
  },
  'clicks.unknownCodes': {
    field: undefined,
    kind: 'bool',
    default: true,
    help: 'Keep the most requested unknown codes of each domain for 30 days, and show them under Needs attention. It has no effect while clicks are not counted.',
  },
} as const satisfies NodeOptionTable;
