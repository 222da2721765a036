// SPDX-License-Identifier: Apache-2.0
// Validates new links and builds their create commands.
import { defined } from '@shortlink/common/assert.ts';
import { ByteWriter } from '@shortlink/common/byte-writer.ts';
import { utf8 } from '@shortlink/common/bytes.ts';
import { ServiceError } from '@shortlink/common/errors.ts';
import { confirmationOfNew } from '@shortlink/common/links/confirmation.ts';
import { defaultDomain, joinCode } from '@shortlink/common/links/domains.ts';
import { attributesOf } from '@shortlink/common/links/link-attributes.ts';
import type { LinkAttributeName, LinkAttributes } from '@shortlink/common/links/link-attributes.ts';
import { levelOf } from '../../../core/cluster/cluster-map.ts';
import type { CreateLink } from '../../../core/links/commands/create-link.ts';
import type { CreateLinks } from '../../../core/links/commands/create-links.ts';
import { encodeAttributes, withAttributeChanges } from '../../../core/links/rows/attribute-block.ts';
import { writeNewLink } from '../../../core/links/rows/new-link-rows.ts';
import type { Caller } from '../../shared/dependencies.ts';
import { currentMap } from '../../shared/find-shard.ts';
import {
  ownDedup,
  requestKey,
  rowDedup,
  writeOptionalNumber,
  writeOptionalText,
} from '../../shared/idempotency-keys.ts';
import type { RequestKey } from '../../shared/idempotency-keys.ts';
import type { AliasDependencies } from '../aliases/affected-aliases.ts';
import { checkLinkUrl } from '../fields/allowed-urls.ts';
import { checkAttributes, checkValidity, pathOptionsProblem } from '../fields/check-attributes.ts';
import { checkNewCode } from '../fields/link-codes.ts';
import { domainNameOf } from '../fields/link-domains.ts';
import { anonymousCreatorId, checkCodeLength, checkCreatorId, storedExpiry } from '../fields/link-fields.ts';
import type { LinkPolicy, NewLink } from '../fields/link-fields.ts';
import { exclusiveOption } from '../reuse/link-identity.ts';
import { checkRules } from './rule-problems.ts';

export interface CreateContext extends AliasDependencies {
  readonly policy: LinkPolicy;
}

/** A validated new link, with its URL and code normalized. `domain` is set only if the code will be generated. */
export interface CheckedLink extends Omit<NewLink, LinkAttributeName | 'password'> {
  /** Undefined for a plain link. */
  readonly attributes: LinkAttributes | undefined;
  /** The attributes that the request implies. They depend on the feature level, so no fingerprint includes them. */
  readonly implied: LinkAttributes | undefined;
  readonly isChecked: true;
}

/** @throws ServiceError invalid */
export function checkNewLink({ policy, clock, shards }: CreateContext, link: NewLink, actor?: Caller): CheckedLink {
  const { codeLength, creatorId = actor?.creatorId } = link;
  const url = checkLinkUrl(link.url, policy.destinations);
  const domain = link.domain === undefined ? defaultDomain : domainNameOf(shards, link.domain);
  const code = link.code === undefined ? undefined : checkNewCode(joinCode(link.code, domain));
  if (codeLength !== undefined) checkCodeLength(codeLength);
  if (code !== undefined && codeLength !== undefined) {
    throw new ServiceError('invalid', 'code and codeLength cannot be combined', {
      field: 'codeLength',
    });
  }
  const expiresAtMs = link.expiresAtMs === undefined ? undefined : storedExpiry(link.expiresAtMs, clock.nowMs(), link);
  if (creatorId !== undefined) checkCreatorId(creatorId);
  checkValidity({ validFromMs: link.validFromMs, expiresAtMs });
  const attributes = checkAttributes(link, policy.destinations);
  checkRules(attributes?.rules);
  const pathProblem = pathOptionsProblem(code, attributes);
  if (pathProblem !== undefined) throw pathProblem;
  const exclusive = link.reuse === true ? exclusiveOption(attributes ?? {}) : undefined;
  if (exclusive !== undefined)
    throw new ServiceError('invalid', `reuse cannot be combined with ${exclusive}`, { field: 'reuse' });
  return {
    isChecked: true,
    attributes: attributes && attributesOf(attributes),
    implied: confirmationOfNew(link, levelOf(currentMap(shards))),
    url,
    code,
    domain: code !== undefined || domain === defaultDomain ? undefined : domain,
    codeLength,
    expiresAtMs,
    creatorId,
    reuse: link.reuse,
    reuseRules: link.reuseRules,
  };
}

/**
 * Builds the command for a single link that needs its own deduplication record, for example because the client chose
 * its code or idempotency key. `key` and `row` together identify the link in a retry.
 */
export function createLinkCommand(
  { policy, sha256, shards }: CreateContext,
  link: CheckedLink,
  key: RequestKey,
  row: number,
): CreateLink {
  const { url, code, domain, codeLength, expiresAtMs, creatorId, attributes } = link;
  // The fingerprint excludes defaults, so that a retry still matches if a default has changed.
  const canonical = new ByteWriter().text('createLink').text(url);
  writeOptionalText(canonical, code);
  writeOptionalNumber(canonical, codeLength);
  writeOptionalNumber(canonical, expiresAtMs);
  writeOptionalText(canonical, creatorId);
  if (attributes !== undefined) canonical.bytes(encodeAttributes(attributes));
  if (domain !== undefined) canonical.text(`@${domain}`);
  return {
    type: 'createLink',
    dedup: rowDedup(sha256, key, row, canonical.finish()),
    code,
    domain,
    generated: code === undefined,
    codeLength: codeLength ?? policy.codeLength,
    url,
    creatorId: creatorId ?? anonymousCreatorId,
    expiresAtMs,
    attributes: link.implied ? { ...attributes, ...link.implied } : attributes,
    reuseDeadCodes: currentMap(shards).policy.reuseDeadCodes,
  };
}

/** Builds one command for many plain links with generated codes of the same length, which share one generated key. */
export function createLinksCommand(
  context: CreateContext,
  links: readonly CheckedLink[],
  codeLength: number,
): CreateLinks {
  const writer = new ByteWriter();
  for (const { url, creatorId = anonymousCreatorId, expiresAtMs } of links)
    writeNewLink(writer, { url, creatorId, expiresAtMs });
  const rows = writer.finish();
  // The shared key selects the shard, so it must be uniformly distributed.
  const dedup = rowDedup(context.sha256, requestKey(undefined, context.random), 0, rows);
  return { type: 'createLinks', dedup, codeLength, count: links.length, rows, codes: undefined };
}

/**
 * Combines commands into one that has all of their keys. Either all of them have a code, or all need a generated one of
 * the same length.
 */
export function combinedCommand(context: CreateContext, commands: readonly CreateLink[]): CreateLinks {
  const writer = new ByteWriter();
  for (const { url, creatorId, expiresAtMs, attributes } of commands)
    writeNewLink(writer, {
      url,
      creatorId,
      expiresAtMs,
      attributes: attributes && withAttributeChanges({}, attributes),
    });
  const { generated, codeLength } = defined(commands[0], 'command of a group');
  const chosen = generated ? undefined : commands.map(({ code }) => utf8(defined(code, 'code')));
  return {
    type: 'createLinks',
    dedup: ownDedup(context),
    codeLength: generated ? codeLength : 0,
    count: commands.length,
    rows: writer.finish(),
    codes: undefined,
    chosen: chosen && { codes: chosen, isImport: false },
    linkDedups: commands.map(({ dedup }) => dedup),
  };
}
