// SPDX-License-Identifier: Apache-2.0
// Mutants of streams. The simulated writers and readers must detect each of these bugs.
import type { Mutant } from '../run/mutant.ts';
import type { Profile } from '../run/profile.ts';
import { busyShard, quietChunks } from './base/profiles.ts';

const onlyStreams: Partial<Profile> = { hasStreams: true, clients: 1, thinkMs: 1_000 };
const streams = busyShard([], onlyStreams);
const streamsInChunks = quietChunks(onlyStreams);

const appending = 'core/statemachine/commands/streams/append-stream.ts';
const conditions = 'core/statemachine/commands/streams/append-conditions.ts';
const reading = 'core/statemachine/reads/read-stream.ts';

export const streamMutants: readonly Mutant[] = [
  {
    name: 'a new stream counts from 1 again',
    knownFrom: 'invariant ST-I1: no sequence number is reused, even in a later stream of the same name',
    breaks: 'stream numbers',
    source: [{ file: appending, from: 'const next = counted?.next ?? 1;', to: 'const next = 1;' }],
    mutation: { profile: streams },
  },
  {
    name: 'a rebuilt cluster reuses lost numbers',
    knownFrom: 'invariant ST-I1: no sequence number is reused, even after a rebuild',
    breaks: 'stream numbers',
    // The restore happens only at the end of a run.
    alsoAccepts: ['rebuild'],
    source: [
      {
        file: 'core/statemachine/commands/streams/stream-state.ts',
        from: 'next: numberAfter(rewind)',
        to: 'next: head.next',
      },
    ],
    mutation: { profile: quietChunks({ ...onlyStreams, isRebuilt: true }) },
  },
  {
    name: 'a repeated batch is treated as new',
    knownFrom: 'Redpanda #3039: a batch was written twice because its response was lost when the leader failed',
    breaks: 'messages once',
    source: [{ file: conditions, from: 'if (sequence === last + 1)', to: 'if (sequence <= last + 1)' }],
    mutation: { profile: busyShard(['crash', 'isolate'], onlyStreams) },
  },
  {
    name: 'a producer is forgotten when its row is stored in a chunk',
    knownFrom: 'Redpanda #22670: after ten idle minutes, the next batch of a producer was rejected',
    breaks: 'stream conditions',
    alsoAccepts: ['messages once'],
    source: [
      {
        file: appending,
        from: 'findStreamRow(context, key, coldProducer, decodeProducer)',
        to: 'findStreamRow(context, key, coldProducer && { ...coldProducer, prior: undefined }, decodeProducer)',
      },
    ],
    mutation: { profile: streamsInChunks },
  },
  {
    name: 'the batches of a producer are accepted out of order',
    knownFrom: 'docs/spec/streams.md: an append is rejected if its producer has skipped a batch',
    breaks: 'stream order',
    source: [
      {
        file: conditions,
        from: 'if (sequence === last + 1)',
        to: 'if (state.results.every((one) => one.sequence !== sequence))',
      },
    ],
    mutation: { profile: streams },
  },
  {
    name: 'a new reader trusts the nearest replica',
    knownFrom: 'docs/guarantees.md: a new reader sees the messages that were written before it connected',
    breaks: 'stream order',
    likelySeed: 3,
    source: [
      {
        file: 'services/data/streams/stream-tails.ts',
        from: 'readWithin(this.#tools.clock, readTimeoutMs)',
        to: "readWithin(this.#tools.clock, readTimeoutMs, 'stale')",
      },
    ],
    mutation: { profile: busyShard(['slow link', 'isolate', 'cut one way'], onlyStreams) },
  },
  {
    name: 'reads ignore messages in the cold tier',
    knownFrom: 'docs/spec/streams.md: a read merges the messages of the hot and cold tiers',
    breaks: 'retained messages',
    source: [{ file: reading, from: ' && isComplete(hot, start, head.next)', to: '' }],
    mutation: { profile: streamsInChunks },
  },
  {
    name: 'the beginning of a stream comes from an older generation',
    knownFrom: 'docs/spec/streams.md: only the head row of a stream determines which messages are retained',
    breaks: 'deleted messages',
    source: [
      {
        file: reading,
        from: 'return headAt(content && decodeStreamHead(content), timeMs);',
        to: `
          const newest = headAt(content && decodeStreamHead(content), timeMs);
          const older = { ...tiers, generations: tiers.generations.toReversed() };
          const first = decodeKvValue(getRow(older, namespaces.stream, streamHeadKey(name)) ?? row!).value;
          return newest && first && { ...newest, first: decodeStreamHead(first).first };`,
      },
    ],
    mutation: { profile: streamsInChunks },
  },
  {
    name: 'an append with a stale fence is accepted',
    knownFrom: 'S2: a writer can no longer append after it has been replaced',
    breaks: 'stream conditions',
    source: [{ file: conditions, from: 'fence !== head.fence', to: 'head.fence === undefined' }],
    mutation: { profile: streams },
  },
];
