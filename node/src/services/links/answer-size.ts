// SPDX-License-Identifier: Apache-2.0
// Estimates how large links are in answers over gRPC, to limit pages.
import { utf8 } from '@shortlink/common/bytes.ts';
import { attributeBytes } from '@shortlink/common/link-attributes.ts';
import type { Link } from '../../core/statemachine/rows/link.ts';

/** Most bytes of the links in a page over gRPC: clients take messages of 4 MiB by default, and the page token needs space too. */
export const pageMaxBytes: number = 4 * 1024 * 1024 - 64 * 1024;

/** Most bytes of a link in an answer over gRPC beside its texts: three times, the revision, and all tags and lengths. */
const otherFieldsBytes = 80;

/** Returns how many bytes a link has in an answer over gRPC, at most. */
export function answerBytes(link: Link): number {
  const { code, url, creatorId } = link;
  return utf8(code).length + url.length + utf8(creatorId).length + attributeBytes(link) + otherFieldsBytes;
}
