// SPDX-License-Identifier: Apache-2.0
// Estimates the size of links in gRPC responses, to limit the size of pages.
import { utf8Length } from '@shortlink/common/bytes.ts';
import { attributeBytes } from '@shortlink/common/links/link-attributes.ts';
import type { Link } from '../../core/links/rows/link.ts';

/**
 * The maximum size of the links in a gRPC page. Clients accept 4 MiB by default, which must also hold the page token.
 */
export const pageMaxBytes: number = 4 * 1024 * 1024 - 64 * 1024;

/** An upper bound for a link's other fields: three timestamps, the revision, and all tags and lengths. */
const otherFieldsBytes = 80;

/** Returns an upper bound for the size of a link in a gRPC response. */
export function responseBytes(link: Link): number {
  const { code, url, creatorId } = link;
  return utf8Length(code) + url.length + utf8Length(creatorId) + attributeBytes(link) + otherFieldsBytes;
}
