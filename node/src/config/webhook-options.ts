// SPDX-License-Identifier: Apache-2.0
import { checkAddressRange } from './addresses.ts';
import type { NodeOptionTable } from './node-option-spec.ts';

/** The `webhooks.*` options of a node. */
export const webhookOptions = {
  'webhooks.allowedNetworks': {
    field: 'spec.webhooks.allowedNetworks',
    kind: 'list',
    default: [],
    maxItems: 64,
    unit: 'IP address or CIDR range',
    check: checkAddressRange,
    help: 'Private networks to which webhooks may be sent. By default, nodes send webhooks only to public addresses.',
  },
} as const satisfies NodeOptionTable;
