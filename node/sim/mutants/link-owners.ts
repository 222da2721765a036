// SPDX-License-Identifier: Apache-2.0
// Mutants of transfers, blocks and expired links. Each mutant either omits a command's effect or removes a check.
import type { Mutant } from '../run/mutant.ts';
import { busyShard, popularLinks } from './base/profiles.ts';

const popularity = { links: 1, editEveryUs: 2_000_000, visitEveryUs: 100_000 };
const mutation = { profile: popularLinks({ hasLinkOwners: true, popularity }) };

export const linkOwnerMutants: readonly Mutant[] = [
  {
    name: 'a transfer does not record the former owner',
    knownFrom: 'a watch by creator must report a link that was transferred to another creator',
    breaks: 'link owners',
    source: [
      {
        file: 'core/links/commands/transfer-link.ts',
        from: '...changesLink,',
        to: '...changesLink, existingLinks: () => [],',
      },
    ],
    mutation,
  },
  {
    name: 'a transfer does not wait for leases',
    knownFrom: 'invariant L-I1: every command that changes a link must wait for the lease holders',
    breaks: 'link owners',
    source: [
      {
        file: 'core/links/commands/transfer-link.ts',
        from: '...changesLink,',
        to: '...changesLink, changedRedirects: () => [],',
      },
    ],
    mutation,
  },
  {
    name: 'a block does not wait for leases',
    knownFrom: 'invariant L-I1: every command that changes a link must wait for the lease holders',
    breaks: 'blocked links',
    source: [
      {
        file: 'core/links/commands/block-link.ts',
        from: 'links: changesLink,',
        to: 'links: { ...changesLink, changedRedirects: () => [] },',
      },
    ],
    mutation,
  },
  {
    name: 'a blocked link accepts changes',
    knownFrom: 'a blocked link must stay blocked until it is explicitly unblocked',
    breaks: 'blocked links',
    source: [{ file: 'core/links/commands/link-rows.ts', from: 'if (isBlocked(row))', to: 'if (false)' }],
    mutation,
  },
  {
    name: 'collection discards the fields of an expired link',
    knownFrom: 'an expired link must keep its fields until it is deleted or its retention ends',
    breaks: 'expired links',
    source: [
      {
        file: 'core/links/commands/collect-expired.ts',
        from: 'context.state.level >= expiredLinkLevel',
        to: 'false',
      },
    ],
    mutation: { profile: busyShard([], { clients: 1, thinkMs: 1_000, hasExpiringLinks: true }) },
  },
];
