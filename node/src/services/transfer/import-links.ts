// SPDX-License-Identifier: Apache-2.0
// Imports links so that a repeated or resumed import changes nothing. It looks up each link's code first: the same
// destination there means that the link is already imported. Missing and renamed codes are derived from the link's
// content, so every run tries the same ones.
import { defined } from '@shortlink/common/assert.ts';
import { utf8 } from '@shortlink/common/bytes.ts';
import { ServiceError } from '@shortlink/common/errors.ts';
import { recordLevel } from '@shortlink/common/levels.ts';
import { limits } from '@shortlink/common/limits.ts';
import { linkAttributes } from '@shortlink/common/link-attributes.ts';
import { encodeOrigin } from '@shortlink/common/link-origin.ts';
import type { LinkOrigin } from '@shortlink/common/link-origin.ts';
import type { ReadResult } from '../../core/statemachine/reads/reads.ts';
import type { ChangeService } from '../changes/changes.ts';
import type { NewLink, OwnerRestriction } from '../links/link-fields.ts';
import { checkNewLink } from '../links/new-links.ts';
import type { CreateContext } from '../links/new-links.ts';
import type { CreateMany } from '../links/propose-links.ts';
import type { WriteOptions } from '../shared/dependencies.ts';
import { currentMap, shardOfCode } from '../shared/find-shard.ts';
import { requireLevel } from '../shared/require-level.ts';
import { asServiceError } from '../shared/result-errors.ts';
import { timeLeft } from '../shared/time-left.ts';

export interface ImportedLink extends NewLink, LinkOrigin {
  readonly disabled?: boolean | undefined;
  /** Without `passwordHash`, the link is imported as disabled. */
  readonly hasPassword?: boolean | undefined;
}

export interface ImportResult {
  readonly status: 'created' | 'exists' | 'renamed' | 'conflict' | 'skipped' | 'invalid';
  readonly code?: string | undefined;
  readonly message?: string | undefined;
}

export interface ImportOptions extends WriteOptions, OwnerRestriction {
  readonly onConflict?: 'skip' | 'fail' | 'rename' | undefined;
  readonly dryRun?: boolean | undefined;
}

export type ImportLinks = (links: readonly ImportedLink[], options: ImportOptions) => Promise<readonly ImportResult[]>;

interface Context extends CreateContext {
  readonly createMany: CreateMany;
  readonly changes: ChangeService;
}

/** A valid link, with its destination as it is stored. */
interface Candidate {
  readonly link: ImportedLink;
  readonly warning: string | undefined;
}

interface Plan extends ImportResult {
  readonly create?: ImportedLink & { readonly code: string };
}

/** What a code leads to: a destination, or null if it is unavailable to the caller. Absent if it is free. */
type Destinations = Map<string, string | null>;

/** Derived codes that are tried after the first. */
const alternativesMax = 3;
const suffixLength = 6;

export function newImportLinks(context: Context): ImportLinks {
  return async (links, options) => {
    const left = timeLeft(context.clock, options);
    await requireLevel(context, { level: recordLevel, feature: 'imports' }, options);
    const rows = links.map((link) => candidateOf(context, link, options));
    const plans = await planImport(context, rows, left);
    const created = options.dryRun === true ? [] : plans.flatMap(({ create }) => create ?? []);
    await createAll(context, created, { timeoutMs: left().timeoutMs, actor: options.actor });
    return plans.map(({ status, code, message }) => ({ status, code, message }));
  };
}

function candidateOf(context: Context, imported: ImportedLink, { actor }: ImportOptions): Candidate | ImportResult {
  if ((imported.expiresAtMs ?? Infinity) <= context.clock.nowMs())
    return { status: 'skipped', message: 'the link has expired' };
  if ((imported.createdAtMs ?? 0) < 0) return { status: 'invalid', message: 'createdAt must not be before 1970' };
  // YOURLS stores whole page titles, which must not block their links.
  const title = imported.title && truncated(imported.title, linkAttributes.title.maxBytes);
  const link = { ...imported, title, origin: encodeOrigin(imported) };
  try {
    const { url } = checkNewLink(context, link, actor);
    if (link.hasPassword === true && link.passwordHash === undefined) {
      const warning = 'the password is unknown, so the link is disabled; set a password and enable it';
      return { link: { ...link, url, disabled: true }, warning };
    }
    return { link: { ...link, url }, warning: title === imported.title ? undefined : 'the title was shortened' };
  } catch (error) {
    return { status: 'invalid', message: asServiceError(error).message };
  }
}

function truncated(text: string, maxBytes: number): string {
  return text.slice(0, new TextEncoder().encodeInto(text, new Uint8Array(maxBytes)).read);
}

/** Plans the rows in order, and looks up further codes until the plan needs no more. */
async function planImport(
  context: Context,
  rows: readonly (Candidate | ImportResult)[],
  left: () => ImportOptions,
): Promise<readonly Plan[]> {
  const { onConflict = 'skip' } = left();
  const stored: Destinations = new Map();
  const known = new Set<string>();
  for (;;) {
    const taken = new Map(stored);
    const tried: string[] = [];
    const plans = rows.map((row) =>
      'link' in row ? planOf(row, codesOf(context, row.link, onConflict === 'rename'), taken, tried) : row,
    );
    const unknown = [...new Set(tried)].filter((code) => !known.has(code));
    const stop = onConflict === 'fail' ? plans.findIndex(({ status }) => status === 'conflict') : -1;
    if (unknown.length === 0) return stop === -1 ? plans : plans.slice(0, stop + 1);
    const sizeBefore = stored.size;
    await lookUp(context, unknown, stored, left());
    if (stored.size === sizeBefore && stop === -1) return plans;
    for (const code of unknown) known.add(code);
  }
}

function planOf({ link, warning }: Candidate, codes: Iterable<string>, taken: Destinations, tried: string[]): Plan {
  for (const code of codes) {
    tried.push(code);
    const destination = taken.get(code);
    if (destination !== undefined && destination !== link.url) continue;
    const note =
      link.code === undefined ? `the code for ${link.url} was generated` : `the code "${link.code}" is in use`;
    const message = [code === link.code ? [] : note, warning ?? []].flat().join('; ') || undefined;
    if (destination !== undefined) return { status: 'exists', code, message };
    taken.set(code, link.url);
    const isRenamed = link.code !== undefined && code !== link.code;
    return { status: isRenamed ? 'renamed' : 'created', code, message, create: { ...link, code } };
  }
  return { status: 'conflict', message: 'the code has another destination, or belonged to a deleted link' };
}

function* codesOf({ sha256, policy }: Context, link: ImportedLink, mayRename: boolean): Generator<string> {
  const { code, url, title, tags, creatorId } = link;
  if (code !== undefined) yield code;
  if (code !== undefined && !mayRename) return;
  for (let attempt = 0; attempt <= alternativesMax; attempt++) {
    const hash = sha256(utf8(JSON.stringify([attempt, url, title, tags, creatorId])));
    const letters = Array.from(hash, (byte) => (byte % 36).toString(36)).join('');
    yield code === undefined
      ? letters.slice(0, policy.codeLength)
      : `${code.slice(0, limits.codeMaxBytes - suffixLength - 1)}-${letters.slice(0, suffixLength)}`;
  }
}

async function lookUp(
  { shards }: Context,
  codes: readonly string[],
  into: Destinations,
  options: ImportOptions,
): Promise<void> {
  const map = currentMap(shards);
  const note = (code: string, result: ReadResult): void => {
    if (result.kind === 'gone' && !map.policy.reuseDeadCodes) into.set(code, null);
    if (result.kind !== 'link') return;
    const { url, creatorId } = result.link;
    into.set(code, (options.ifCreator ?? creatorId) === creatorId ? url : null);
  };
  await Promise.all(
    Array.from(
      Map.groupBy(codes, (code) => shardOfCode(map, code)),
      async ([shard, some]) => {
        // A retry finds its links and writes nothing, but must still wait for its acknowledgement level.
        options.actor?.writtenShards?.add(shard);
        const operations = some.map((code) => ({ type: 'link', code }) as const);
        const results = await shards.read(shard, operations, {
          timeoutMs: options.timeoutMs,
          consistency: 'linearizable',
        });
        for (const [i, code] of some.entries()) note(code, defined(results[i], 'result of a read'));
      },
    ),
  );
}

/** @throws ServiceError unless all links were created. The client then repeats the request, which plans again. */
async function createAll(
  { createMany, changes }: Context,
  all: readonly NonNullable<Plan['create']>[],
  options: WriteOptions,
): Promise<void> {
  const errors: ServiceError[] = [];
  const requests = all.flatMap((link) =>
    link.disabled === true ? [] : { link, idempotencyKey: undefined, actor: options.actor },
  );
  const created = createMany(requests, options, (_, outcome) => {
    if (!outcome.ok) errors.push(outcome.error);
  });
  // A transaction keeps a disabled link from being public for a moment.
  const disabled = all
    .filter((link) => link.disabled === true)
    .map(async (link) => {
      const disable = { type: 'updateLink', code: link.code, changes: { disabled: true } } as const;
      await changes
        .change([{ type: 'createLink', link }, disable], options)
        .catch((error: unknown) => errors.push(asServiceError(error)));
    });
  await Promise.all([created, ...disabled]);
  const [error] = errors;
  if (error?.kind === 'conflict' || error?.field?.endsWith('expiresAt') === true)
    throw new ServiceError('unavailable', 'a link was created or expired during the import; repeat the request');
  if (error !== undefined) throw error;
}
