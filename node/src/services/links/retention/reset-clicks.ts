// SPDX-License-Identifier: Apache-2.0
// Resets the clicks of a link. One command makes the reset take effect, and the former series is then erased as in a purge.
import { defined } from '@shortlink/common/assert.ts';
import { ByteWriter } from '@shortlink/common/byte-writer.ts';
import { ServiceError } from '@shortlink/common/errors.ts';
import type { Revision } from '@shortlink/common/ids.ts';
import { parseLinkUrl } from '@shortlink/common/links/link-aliases.ts';
import type { Link } from '../../../core/links/rows/link.ts';
import { eraseClicks } from '../../analytics/click-storage/erase-clicks.ts';
import { checkRevision } from '../../shared/check-revision.ts';
import { linearizable } from '../../shared/dependencies.ts';
import type { MutationOptions, ServiceDependencies } from '../../shared/dependencies.ts';
import { requestDedup, writeOptionalNumber } from '../../shared/idempotency-keys.ts';
import { seriesRevision, wasReset } from '../../shared/link-series.ts';
import { proposeCommand } from '../../shared/propose-command.ts';
import { asServiceError, failureOf, foreignLink } from '../../shared/result-errors.ts';
import type { OwnerRestriction } from '../fields/link-fields.ts';
import { checkWriter } from '../write/write-rules.ts';
import { linkHistory } from './link-history.ts';

export interface ResetOptions extends MutationOptions, OwnerRestriction {
  readonly ifRevision?: Revision | undefined;
}

/** A retry with the same idempotency key completes the erasure, and keeps later clicks. @throws ServiceError */
export async function resetClicks(
  dependencies: ServiceDependencies,
  code: string,
  options: ResetOptions,
): Promise<Link> {
  const { ifRevision, ifCreator, actor } = options;
  checkRevision(ifRevision);
  checkWriter(dependencies, actor);
  const [version] = await linkHistory(dependencies, code, { ...linearizable(options), ifCreator: actor?.owner });
  const latest = defined(version, 'latest version').link;
  const parsed = parseLinkUrl(latest.url);
  if (parsed.kind === 'alias') {
    const message = `an alias counts no clicks of its own; reset those of its target, ${parsed.path}`;
    throw new ServiceError('invalid', message, { field: 'code' });
  }
  const canonical = writeOptionalNumber(new ByteWriter().text('resetClicks').text(code), ifRevision);
  const dedup = requestDedup(dependencies, options, canonical.finish());
  const result = await proposeCommand(
    dependencies.shards,
    { type: 'resetClicks', dedup, code, ifRevision, ifCreator },
    options,
  );
  // The caller has just read the link, so it exists.
  if (result.kind === 'notFound' && ifCreator !== undefined) throw foreignLink();
  if (result.kind !== 'link') throw failureOf(result);
  const includes = (revision: Revision): boolean => wasReset(result.link, revision);
  await eraseClicks(dependencies, { code, latest, includes }, options);
  // A concurrent reset may have started another series, which this one has replaced.
  const versions = await linkHistory(dependencies, code, linearizable(options)).catch(asServiceError);
  const replaced =
    versions instanceof ServiceError ? undefined : versions.find(({ link }) => includes(seriesRevision(link)));
  if (replaced !== undefined && seriesRevision(replaced.link) !== seriesRevision(latest))
    await eraseClicks(dependencies, { code, latest: replaced.link, includes }, options);
  return result.link;
}
