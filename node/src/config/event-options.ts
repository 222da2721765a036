// SPDX-License-Identifier: Apache-2.0
import { eventKeepMaxDays } from '@shortlink/common/admin/audit-events.ts';
import type { NodeOptionTable } from './node-option-spec.ts';

/** Options for the audit log. */
export const eventOptions = {
  'events.keepDays': {
    field: 'spec.events.keepDays',
    kind: 'int',
    default: 90,
    min: 0,
    max: eventKeepMaxDays,
    unit: 'days',
    help: 'How long the audit log keeps events. 0 disables it. Set the same value on all nodes.',
  },
} as const satisfies NodeOptionTable;
