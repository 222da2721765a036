// SPDX-License-Identifier: Apache-2.0
import { splitCode } from '@shortlink/client/codes.ts';
import { readableHostOf } from './primary-hosts.ts';

/** Names a link in a sentence or label: `/sale`, or `brand.example/sale` on an additional domain. */
export function linkName(code: string): string {
  const { path, domain = '' } = splitCode(code);
  return `${readableHostOf(domain)}/${path}`;
}
