// SPDX-License-Identifier: Apache-2.0
// Builds the commands of feature levels 4 to 12 for make-effects.ts. The commands reuse a few codes and names, so that they
// operate on the same rows.
import { clickCommands } from './click-commands.ts';
import type { Command, Release, Shard } from './released-machine.ts';

const linkChanges = [
  'createLink',
  'updateLink',
  'deleteLink',
  'collectExpired',
  'retainExpired',
  'expireLink',
  'transferLink',
  'blockLink',
  'resetClicks',
];

function pick<T>(choices: readonly T[], n: number): T {
  return choices[n % choices.length] as T;
}

function historySettings(n: number): object {
  return { keepMs: pick([1_000_000, 150], n), actor: pick(['ann', undefined, 'bob'], n) };
}

/** Adds attributes, history settings and an ownership condition to a link command. `n` selects their values. */
export function withExtension(release: Release, command: Command, n: number): Command {
  if (!linkChanges.includes(command.type)) return command;
  const [sampled] = release.sample(release.attributes, { numRuns: 1, seed: n });
  const attributes = { ...sampled, maxVisits: 2 };
  const ifCreator = pick([undefined, 'ada', undefined, 'bob'], n);
  const fields = { createLink: { attributes }, updateLink: { attributes, ifCreator }, deleteLink: { ifCreator } };
  return { ...command, ...(fields as Partial<Record<string, object>>)[command.type], history: historySettings(n) };
}

/** Returns the link, record and series commands for one step. `n` selects their values. */
export function featureCommands(release: Release, shard: Shard, n: number): Command[] {
  const keys = ['one', 'two'].map((id) => release.recordSuffix('session', id));
  const record = {
    key: pick(keys, n),
    value: pick([Uint8Array.of(n), Uint8Array.of(1, 2), undefined], n),
    expiresAtMs: pick([undefined, shard.timeMs + 60, shard.timeMs + 400, undefined, shard.timeMs + 1], n),
    ifRevision: pick([undefined, undefined, 0], n >> 1),
  };
  return [
    ...replaceCommands(release, shard, n),
    ...linkCommands(release, shard, n).map((command) => withExtension(release, command, n)),
    importCommand(n),
    { type: 'useReserve' },
    ...controlCommands(release, n).map((command) => withExtension(release, command, n)),
    { type: 'writeRecord', dedup: release.dedup(), ...record },
    { type: 'collectRecords', keys },
    ...expiryCommands(release, shard, n).map((command) => withExtension(release, command, n)),
    ...correctionCommands(release, n).map((command) => withExtension(release, command, n)),
    ...aliasCommands(release, n).map((command) => withExtension(release, command, n)),
    ...integrationCommands(release, n),
    ...clickCommands(release, shard, n),
    ...release.sample(release.seriesCommand, { numRuns: 2, seed: n }).map((one) => inFewSeries(one, n)),
  ];
}

/**
 * Returns two commands that visit a link, and then one command that creates, updates, deletes, restores or purges the
 * link.
 */
function linkCommands({ dedup, createLink, updateLink, deleteLink }: Release, shard: Shard, n: number): Command[] {
  const code = pick(['f', 'g'], n);
  const { link } = shard.read({ type: 'link', code });
  const visit = { type: 'countVisit', code, createRevision: link?.createRevision ?? 1, coldLookups: [] };
  const restore = { type: 'restoreLink', dedup: dedup(), code, ifCreator: 'ada', history: historySettings(n) };
  const purge = { type: 'purgeLink', dedup: dedup(), code };
  const update = updateLink(code, { url: `https://example.com/${n}` });
  const create = createLink(code, { reuseDeadCodes: true });
  const next = link === undefined ? [create, restore, create] : [update, deleteLink(code), update, restore, purge];
  return [{ ...visit, dedup: dedup() }, { ...visit, dedup: dedup() }, pick(next, n >> 1)];
}

/** Returns a transfer or a block, a batch with an idempotency key for each link, and an administrative event. */
function controlCommands({ dedup, createLinks }: Release, n: number): Command[] {
  const target = { dedup: dedup(), code: pick(['f', 'g', `i${n % 5}`], n) };
  const transfer = { type: 'transferLink', ...target, creatorId: pick(['bob', 'ada'], n >> 2) };
  const attributes = pick([undefined, { blockCause: 'individual' }, { blockCause: 'owner:ada' }], n >> 1);
  const [block, unblock] = [true, false].map((blocked) => ({ type: 'blockLink', ...target, blocked, attributes }));
  const codes = [0, 1].map((i) => `k${String(2 * n + i).padStart(7, '0')}`);
  const request = { id: `request-${n}`, type: 'admin.request', actor: 'ann', subject: 'PUT /teams/a', outcome: 'ok' };
  const event = { ...request, ...pick([{}, { credential: 'key:1', target: 'team:a', details: '{}' }], n) };
  const actors = [{ name: 'ann', from: 0, credential: 'key:1', isRestricted: n % 2 === 0 }];
  return [
    { ...(pick([transfer, block, unblock, unblock, transfer], n) as Command), actors },
    createLinks(codes, { linkDedups: [dedup(`link ${n >> 1}`), dedup()] }),
    { type: 'appendEvent', dedup: dedup(), keepMs: pick([1_000_000, 150], n), event },
  ];
}

/** Returns a command that creates or changes a link with a short life, and one that expires or retains it. */
function expiryCommands({ dedup, createLink, updateLink, deleteLink }: Release, shard: Shard, n: number): Command[] {
  const code = `e${(n >> 3) % 4}`;
  const changes = [
    createLink(code, { expiresAtMs: shard.timeMs + 1, reuseDeadCodes: true }),
    updateLink(code, { url: `https://example.com/${n}` }),
    { type: 'transferLink', dedup: dedup(), code, creatorId: 'bob' },
    { type: 'blockLink', dedup: dedup(), code, blocked: n % 2 === 0 },
    deleteLink(code),
  ];
  const retain = { type: 'retainExpired', code, keepMs: pick([undefined, 1_000_000, 0], n) };
  return [pick(changes, n), pick<Command>([retain, { type: 'expireLink', code }], n >> 1)];
}

/** Replaces a live or a deleted link as an import does, and gives it both a redirect status and `forwardQuery`. */
function replaceCommands({ dedup, createLink, updateLink, deleteLink }: Release, shard: Shard, n: number): Command[] {
  const code = 'replaced';
  const history = historySettings(n);
  const { link } = shard.read({ type: 'link', code });
  if (link === undefined) return [{ ...createLink(code, { reuseDeadCodes: true }), history }];
  const changed = { ...link, url: `https://replaced/${n}`, creatorId: pick(['ada', 'bob'], n) };
  const target = { dedup: dedup(), code, ifCreator: link.creatorId, history };
  const attributes = pick([{ redirectStatus: 301 }, { forwardQuery: true }], n);
  return [
    ...(n % 3 === 0 ? [{ ...deleteLink(code), history }] : []),
    { type: 'replaceLink', ...target, link: changed, restores: n % 3 === 0 || n % 7 === 0 },
    updateLink(code, { attributes, history, allowsQueryStatus: pick([true, undefined], n >> 1) }),
  ];
}

/** Returns a reset of clicks, a declined create, and a correction of shard time that often repeats the previous one. */
function correctionCommands({ dedup, createLink }: Release, n: number): Command[] {
  return [
    { type: 'resetClicks', dedup: dedup(), code: pick(['f', 'e0', 'i1'], n), ifRevision: pick([undefined, 1], n >> 2) },
    createLink('declined', { generated: true, declined: true }),
    { type: 'correctTime', offsetMs: 10 * (n >> 3) },
  ];
}

/** Returns the record of an alias, the alias with a code that the gateway generated, and the position of a scan. */
function aliasCommands({ dedup, createLink, recordSuffix }: Release, n: number): Command[] {
  const code = `alias00${n % 4}`;
  const record = { type: 'writeRecord', expiresAtMs: undefined, ifRevision: undefined };
  const value = pick([Uint8Array.of(1), Uint8Array.of(1), undefined], n);
  return [
    { ...record, dedup: dedup(), key: recordSuffix('linkAlias', `f ${code}`), value },
    createLink(code, { generated: true, url: 'alias-of:f' }),
    { ...record, dedup: dedup(), key: recordSuffix('aliasScan', 'position'), value: Uint8Array.of(n) },
  ];
}

/** Returns the records of an external ID and of a purge of events, and a write to a stream that has a TTL. */
function integrationCommands({ dedup, recordSuffix, appendStream, changeStream }: Release, n: number): Command[] {
  const value = pick([Uint8Array.of(n), Uint8Array.of(1), undefined], n);
  const record = { type: 'writeRecord', value, expiresAtMs: undefined, ifRevision: undefined };
  const create = { contentType: 'text/plain', ttlSeconds: 10, expiresAtMs: undefined, startsClosed: false };
  return [
    ...['externalId', 'eventPurge'].map((kind) => ({ ...record, dedup: dedup(), key: recordSuffix(kind, 'f') })),
    n % 3 === 1 ? changeStream('idle', 'use', {}) : appendStream('idle', [`${n}`], { create }),
    appendStream('idle', ['next'], { create }),
  ];
}

function importCommand(n: number): Command {
  const code = `i${n % 5}`;
  const times = { createdAtMs: 5, updatedAtMs: 6, createRevision: 0, revision: 0 };
  const link = { code, url: 'https://imported/', creatorId: 'ada', disabled: false, importedVisits: n + 1, ...times };
  const removal = { reason: 'expired', timeMs: 7, expiredUrl: 'https://expired/' };
  return { type: 'importLink', code, ...pick([{ link }, { removal }], n), versions: [], keepMs: 1000 };
}

function inFewSeries(command: Command, n: number): Command {
  const series = pick(['views', 'a\0c1'], n);
  const { delta, deltas } = command as { readonly delta?: object; readonly deltas?: readonly object[] };
  // A generated floor consists of random bytes, which later click commands could not decode.
  const base = { ...command, floor: undefined, coldLookups: [] };
  if (deltas !== undefined)
    return { ...base, writer: 'node', sequence: 1 + (n >> 1), deltas: [{ ...deltas[0], series }] };
  return delta === undefined ? { ...base, series } : { ...base, delta: { ...delta, series } };
}

/**
 * Returns the commands that copy the hot rows of `source` into a target shard and then open that shard. One page of
 * rows is sent twice.
 */
export function inheritCommands(release: Release, source: Shard): Command[] {
  const { generations, revision, appliedIndex: index } = source.state;
  const pages = generations.toReversed().map(({ id }, i): Command => {
    const rows = release
      .rowsOfGeneration(source, id)
      .map(({ key, value }) => ({ namespace: key[0] ?? 0, suffix: key.subarray(1), value }))
      .filter(({ namespace }) => release.pointNamespaces.includes(namespace));
    const place = Uint8Array.of(i);
    const progress = { from: 1, sequence: i + 1, index, revision, place, rows: i, bytes: i, timeMs: source.timeMs };
    return { type: 'inherit', progress, revision, batchSpan: undefined, rows };
  });
  return [...pages, ...pages.slice(0, 1), { type: 'open', nowMs: source.timeMs }];
}
