// SPDX-License-Identifier: Apache-2.0
// A link's imported click total includes the visits that the old system had counted by then. When those visits are
// imported with their dates, they are subtracted from the total, so that each click counts once.
import { utf8 } from '@shortlink/common/bytes.ts';
import { ServiceError } from '@shortlink/common/errors.ts';
import {
  changedOrigin,
  datedClicks,
  datedClicksLevel,
  importedClicks,
  totalTimeMs,
} from '@shortlink/common/links/link-origin.ts';
import { levelOf } from '../../../../core/cluster/cluster-map.ts';
import type { Link } from '../../../../core/links/rows/link.ts';
import { readHolders } from '../../../shared/code-holders.ts';
import type { MutationOptions, ServiceDependencies, WriteOptions } from '../../../shared/dependencies.ts';
import { currentMap } from '../../../shared/find-shard.ts';
import { requestKey, rowDedup } from '../../../shared/idempotency-keys.ts';
import type { RequestKey } from '../../../shared/idempotency-keys.ts';
import { proposeCommand } from '../../../shared/propose-command.ts';
import { failureOf } from '../../../shared/result-errors.ts';
import type { Visits } from '../../click-storage/click-series.ts';
import type { LinkVisits } from './import-visits.ts';

/** One request wins each round of conflicts. */
const attemptsMax = 32;
/** The appends of the same request use the idempotency rows below this one. */
const firstRow = 1_000_000;

/** @throws ServiceError */
export async function replaceTotals(
  dependencies: ServiceDependencies,
  links: readonly LinkVisits<Link>[],
  options: MutationOptions,
): Promise<void> {
  const key = requestKey(options, dependencies.random);
  const affected = [...links.entries()].filter(([, one]) => isAffected(one));
  // A blocked link cannot change, so the request fails before it has changed any other.
  const blocked = affected.find(([, { link }]) => link.block !== undefined)?.[1].link;
  if (blocked !== undefined) throw aboutLink(blocked.code, failureOf({ kind: 'blocked' }));
  const writes = affected.map(async ([i, one]) =>
    replaceTotal(dependencies, one, { key, row: firstRow + i * attemptsMax }, options),
  );
  await Promise.all(writes);
}

/** Names the link in the error of a request that can have many. */
export function aboutLink(code: string, error: ServiceError): ServiceError {
  return new ServiceError(error.kind, `${code}: ${error.message}`, { reason: error.reason });
}

function isAffected({ link, visits }: LinkVisits<Link>): boolean {
  const hasTotal = link.resetRevision === undefined && importedClicks(link) + datedClicks(link) > 0;
  return hasTotal && clicksBefore(totalTimeMs(link), visits) > 0;
}

function clicksBefore(endMs: number, visits: readonly Visits[]): number {
  return visits.reduce(
    (sum, { visitor, atMs, count }) => (visitor.kind === 'person' && atMs < endMs ? sum + count : sum),
    0,
  );
}

/** A shard also stores a failure under its key, so a retry of the request passes through the same attempts. */
async function replaceTotal(
  dependencies: ServiceDependencies,
  { link: first, visits }: LinkVisits<Link>,
  { key, row }: { readonly key: RequestKey; readonly row: number },
  options: WriteOptions,
): Promise<void> {
  const { shards, sha256 } = dependencies;
  const { code } = first;
  const replaced = clicksBefore(totalTimeMs(first), visits);
  // A later total also includes the visits that this one does not.
  const added = clicksBefore(Infinity, visits);
  const canonical = utf8(JSON.stringify([code, added]));
  let link = first;
  for (let attempt = 0; ; attempt++) {
    const origin = changedOrigin(link, {
      clicks: Math.max(0, importedClicks(link) - replaced),
      dated: levelOf(currentMap(shards)) < datedClicksLevel ? 0 : datedClicks(link) + added,
    });
    const dedup = rowDedup(sha256, key, row + attempt, canonical);
    const change = { dedup, code, link: { ...link, origin }, restores: false, ifCreator: link.creatorId };
    const result = await proposeCommand(shards, { type: 'replaceLink', ...change }, options);
    if (result.kind === 'link') return;
    if (result.kind !== 'revisionMismatch' || attempt === attemptsMax - 1) throw aboutLink(code, failureOf(result));
    link = (await readHolders(dependencies, [code], options)).get(code)?.link ?? link;
  }
}
