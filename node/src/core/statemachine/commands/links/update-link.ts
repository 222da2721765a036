// SPDX-License-Identifier: Apache-2.0
// Changes the URL or the expiry of a link, disables it or enables it again.
import { utf8 } from '@shortlink/common/bytes.ts';
import type { Revision } from '@shortlink/common/ids.ts';
import { limits } from '@shortlink/common/limits.ts';
import type { CommandResult } from '../../results/command-result.ts';
import type { Link } from '../../rows/link.ts';
import {
  readFlag,
  readOptional,
  readOptionalNumber,
  writeFlag,
  writeOptional,
  writeOptionalNumber,
} from '../../rows/wire-fields.ts';
import { nextRevision } from '../base/apply-context.ts';
import type { ApplyContext } from '../base/apply-context.ts';
import { coldCheckOfOneRow, readColdLookup, writeColdLookup } from '../base/cold-lookup.ts';
import type { ColdLookupResult } from '../base/cold-lookup.ts';
import type { CommandSpec } from '../base/command-spec.ts';
import { dedupProblem, readDedup, writeDedup } from '../base/dedup.ts';
import type { Dedup } from '../base/dedup.ts';
import { codeProblem, numberProblem, textProblem } from '../base/field-problems.ts';
import { findWantedLink, linkRowOf, putChangedLink } from './link-rows.ts';

export interface UpdateLink {
  readonly type: 'updateLink';
  readonly dedup: Dedup;
  readonly code: string;
  /** This field and the next two: undefined leaves what the link has. */
  readonly url: string | undefined;
  /** Null takes the expiry away. */
  readonly expiresAtMs: number | null | undefined;
  readonly disabled: boolean | undefined;
  /** Revision that the link must have; undefined: any. */
  readonly ifRevision: Revision | undefined;
  readonly cold?: ColdLookupResult | undefined;
}

export const updateLink: CommandSpec<UpdateLink> = {
  number: 2,
  write(writer, command) {
    writeDedup(writer, command.dedup);
    writer.text(command.code);
    writeOptional(writer, command.url, (url) => writer.text(url));
    writeOptional(writer, command.expiresAtMs, (expiry) => writeOptionalNumber(writer, expiry ?? undefined));
    writeOptional(writer, command.disabled, (disabled) => writeFlag(writer, disabled));
    writeOptionalNumber(writer, command.ifRevision);
    writeColdLookup(writer, command.cold);
  },
  read: (reader) => ({
    type: 'updateLink',
    dedup: readDedup(reader),
    code: reader.text(),
    url: readOptional(reader, () => reader.text()),
    expiresAtMs: readOptional(reader, () => readOptionalNumber(reader) ?? null),
    disabled: readOptional(reader, () => readFlag(reader)),
    ifRevision: readOptionalNumber(reader),
    cold: readColdLookup(reader),
  }),
  problem: ({ dedup, code, url, expiresAtMs, ifRevision }) =>
    dedupProblem(dedup) ??
    codeProblem(code) ??
    (url === undefined ? undefined : textProblem('url', url, limits.urlMaxBytes)) ??
    numberProblem('expiresAtMs', expiresAtMs ?? undefined) ??
    numberProblem('ifRevision', ifRevision),
  rows: ({ code }) => [linkRowOf(code)],
  routingKeys: ({ code }) => [utf8(code)],
  coldCheck: coldCheckOfOneRow,
  apply,
};

function apply(context: ApplyContext, command: UpdateLink): CommandResult {
  const found = findWantedLink(context, command);
  if (found.kind !== 'live') return found;
  const before = found.link;
  const link: Link = {
    ...before,
    url: command.url ?? before.url,
    expiresAtMs: command.expiresAtMs === undefined ? before.expiresAtMs : (command.expiresAtMs ?? undefined),
    disabled: command.disabled ?? before.disabled,
    updatedAtMs: context.state.timeMs,
    revision: nextRevision(context),
  };
  putChangedLink(context, link, before);
  return { kind: 'link', link };
}
