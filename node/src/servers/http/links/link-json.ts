// SPDX-License-Identifier: Apache-2.0
import { formatTimestamp } from '@shortlink/api/timestamp.ts';
import { splitCode } from '@shortlink/common/links/domains.ts';
import { publicAttributesOf } from '@shortlink/common/links/link-attributes.ts';
import { originalCreationMs, originalUpdateMs } from '@shortlink/common/links/link-origin.ts';
import type { ShortUrls } from '../../../services/links/domains/short-urls.ts';
import type { SavedLink } from '../../../services/links/write/link-warnings.ts';
import { optionsJson } from './options-json.ts';

/**
 * The JSON representation of a link in responses and watch events.
 * @param shortUrls is based on `links.publicUrl`. A node's own address is no substitute, because every node must return
 * the same link. Watch events omit the argument, and have neither `shortUrl` nor `banned`.
 */
export function linkJson(link: SavedLink, shortUrls?: ShortUrls) {
  const createdMs = originalCreationMs(link);
  const updatedMs = originalUpdateMs(link);
  const createdAt = formatTimestamp(createdMs);
  return {
    code: link.code,
    shortUrl: shortUrls?.of(link.code),
    domain: splitCode(link.code).domain,
    url: link.url,
    creatorId: link.creatorId,
    createdAt,
    updatedAt: updatedMs === createdMs ? createdAt : formatTimestamp(updatedMs),
    expiresAt: link.expiresAtMs === undefined ? null : formatTimestamp(link.expiresAtMs),
    disabled: link.disabled,
    blocked: link.block === undefined ? undefined : true,
    banned: shortUrls?.isBanned(link) === true ? true : undefined,
    revision: link.revision,
    ...publicAttributesOf(link),
    ...optionsJson(link),
    ...(link.reused && { reused: true }),
    ...(link.warnings && { warnings: link.warnings }),
  };
}
