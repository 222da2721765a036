// SPDX-License-Identifier: Apache-2.0
// Each of these mutants breaks one rule of read leases (docs/spec/read-leases.md).
import type { Mutant, SourceChange } from '../run/mutant.ts';
import type { Profile } from '../run/profile.ts';
import { busyShard, popularLinks, quietChunks } from './base/profiles.ts';

const engine = 'engine/host/replica-leases.ts';
const holder = 'core/lease/lease-holder.ts';

interface BrokenRule {
  readonly name: string;
  readonly knownFrom: string;
  readonly source: readonly SourceChange[];
  readonly profile?: Partial<Profile>;
}

function broken({ name, knownFrom, source, profile }: BrokenRule): Mutant {
  return { name, knownFrom, breaks: 'linearizability', source, mutation: { profile: popularLinks(profile) } };
}

/** Uses few writes, because an uncommitted entry stops an isolated leader from extending its lease. */
const fewEditors = {
  clients: 1,
  thinkMs: 20_000,
  popularity: { links: 2, editEveryUs: 700_000, visitEveryUs: 10_000 },
};

/** Two of the five nodes have no replica. */
const withGateways = { founders: 5 };

export const leaseMutants: readonly Mutant[] = [
  broken({
    name: 'a restore does not wait for leases',
    knownFrom: 'invariant L-I1: every command that changes a link must wait for the lease holders',
    source: [
      {
        file: 'core/links/commands/restore-link.ts',
        from: '...changesLink,',
        to: '...changesLink, changedRedirects: () => [],',
      },
    ],
  }),
  broken({
    name: 'an import does not wait for leases',
    knownFrom: 'invariant L-I1: every command that changes a link must wait for the lease holders',
    source: [
      {
        file: 'core/links/commands/replace-link.ts',
        from: '...changesLink,',
        to: '...changesLink, changedRedirects: () => [],',
      },
    ],
  }),
  broken({
    name: 'changes do not wait for leases',
    knownFrom: 'invariant L-I1: a change waits for every replica with a lease',
    source: [{ file: engine, from: 'Math.max(before, grantor.ackedByHolders(nowMs))', to: 'Number.POSITIVE_INFINITY' }],
  }),
  broken({
    name: 'changes are not noted',
    knownFrom: 'invariant L-I2: before a replica acknowledges an entry, it records which links the entry changes',
    source: [{ file: engine, from: 'if (codes.length === 0) continue;', to: 'if (codes.length >= 0) continue;' }],
  }),
  broken({
    name: 'responses do not wait for the release',
    knownFrom: 'invariant L-I3: no response reveals a change until every lease holder has acknowledged the change',
    source: [{ file: engine, from: 'else if (index <= this.#settled) waiting', to: 'else if (index >= 0) waiting' }],
  }),
  broken({
    name: 'a new leader releases changes immediately',
    knownFrom: 'invariant L-I4: a new leader waits until all leases of earlier leaders have expired',
    source: [{ file: engine, from: 'isFirst ? nowMs : nowMs + leaseLengthMs', to: 'isFirst ? nowMs : nowMs' }],
  }),
  broken({
    name: 'a lease is used before its holder has caught up',
    knownFrom: 'invariant L-I5: a replica uses a lease only after it has caught up with the log as of the grant',
    source: [
      { file: holder, from: 'if (grant.lastIndex > index) return true;', to: '' },
      // The mutant also removes the check that denies leases to lagging replicas, because that check would hide the
      // bug. In production, the check keeps writes from waiting for lagging replicas.
      {
        file: engine,
        from: 'ask.ask !== 0 && this.#takesLeases() && this.#isUpToDate(ask.from, nowMs)',
        to: 'ask.ask !== 0',
      },
    ],
    profile: { compactEntries: 10 },
  }),
  broken({
    name: 'lease reads do not check for changes',
    knownFrom: 'invariant L-I6: a lease read checks whether a change to the link is in progress',
    source: [
      {
        file: 'engine/links/cache/leased-link-reader.ts',
        from: 'if (lease === undefined || versions.isChanging(bucket)) return undefined;',
        to: 'if (lease === undefined) return undefined;',
      },
      {
        file: 'engine/links/cache/leased-link-reader.ts',
        from: "link?.kind !== 'link' || versions.isChanging(bucket)",
        to: "link?.kind !== 'link'",
      },
    ],
  }),
  {
    name: 'a redirect skips a chunk that has no local copy',
    knownFrom: 'invariant L-I10: an older chunk may hold a previous destination',
    breaks: 'linearizability',
    source: [
      {
        file: 'engine/links/cache/local-chunk-reader.ts',
        from: "if (row === 'unknown') return undefined;",
        to: "if (row === 'unknown') continue;",
      },
    ],
    // The links are updated so rarely that they move to chunks in between.
    mutation: {
      profile: quietChunks({
        hasLargeCaches: false,
        popularity: { links: 40, editEveryUs: 15_000_000, visitEveryUs: 50_000 },
      }),
    },
  },
  {
    name: 'a redirect thread never reads the shard state again',
    knownFrom: 'invariant L-I14: a new generation may hold a newer destination',
    breaks: 'linearizability',
    source: [
      {
        file: 'engine/links/cache/local-link-reader.ts',
        from: 'pulse === this.#fetchedAt.get(scope.shard)',
        to: 'this.#fetchedAt.has(scope.shard)',
      },
    ],
    mutation: { profile: quietChunks({ popularity: { links: 4, editEveryUs: 700_000, visitEveryUs: 50_000 } }) },
  },
  broken({
    name: 'a leader extends its lease without a quorum',
    knownFrom: 'invariant L-I8: a lease expires 2 s after the newest round that a quorum has confirmed',
    source: [
      {
        file: 'core/lease/lease-grantor.ts',
        from: 'Math.min(since, nowMs) + leaseLengthMs',
        to: 'Math.max(since, nowMs) + leaseLengthMs',
      },
    ],
    profile: fewEditors,
  }),
  broken({
    name: 'a lease period starts at the grant',
    knownFrom: 'invariant L-I8: a lease period starts at the time of the request',
    source: [
      {
        file: holder,
        from: 'endMs: requestedMs + durationMs - driftMarginMs',
        to: 'endMs: requestedMs + 2 * durationMs',
      },
    ],
  }),
  broken({
    name: 'changes do not wait for gateways',
    knownFrom: 'invariant L-I11: a change waits for every gateway with a lease',
    source: [{ file: engine, from: 'acked, ackedByGateways, ', to: 'acked, ' }],
    profile: { ...withGateways, faults: ['isolate', 'slow link'] },
  }),
  broken({
    name: 'a gateway invalidates a link before its change is released',
    knownFrom: 'invariant L-I12: until the release, a replica may still return the previous destination',
    source: [
      {
        file: 'engine/host/gateway-lease.ts',
        from: 'of grant.changed) linkVersions.invalidate',
        to: 'of grant.changing) linkVersions.invalidate',
      },
    ],
    profile: withGateways,
  }),
  broken({
    name: 'a new leader ignores the gateways of its predecessor',
    knownFrom: 'invariant L-I13: the acknowledgements of all members do not cover gateways',
    source: [
      { file: 'core/lease/earlier-leases.ts', from: 'if (!this.#gatewayFreeMembers.has(member)) return 0;', to: '' },
    ],
    profile: { ...withGateways, faults: ['transfer without a gateway'] },
  }),
  {
    name: 'a replica with an expired lease reports that it is up to date',
    knownFrom: 'invariant L-I7: a stale read reflects every write that is older than its reported age',
    breaks: 'bounded staleness',
    source: [
      {
        file: 'engine/host/lease-publisher.ts',
        from: 'clock.monotonicMs() - this.#publishedEndMs + leaseLengthMs - driftMarginMs',
        to: '0',
      },
    ],
    mutation: { profile: busyShard(['isolate'], { clients: 1, thinkMs: 1_000, hasStaleReaders: true }) },
  },
  {
    name: 'serving threads check expiry with their own clock',
    likelySeed: 2,
    knownFrom: 'invariant L-I9: link expiry uses the trusted time of the engine',
    breaks: 'expiry',
    source: [
      {
        file: 'engine/links/cache/leased-resolver.ts',
        from: 'resolutionAt(resolution, expiryClockMs(lease, nowMs))',
        to: 'resolutionAt(resolution, clock.nowMs())',
      },
    ],
    mutation: {
      profile: busyShard(['clock jump'], { clients: 1, thinkMs: 1_000, hasLargeCaches: true, hasExpiringLinks: true }),
    },
  },
];
