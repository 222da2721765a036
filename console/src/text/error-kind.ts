// SPDX-License-Identifier: Apache-2.0
import type { ProblemKind } from '@shortlink/api/problems.ts';
import { ShortlinkError } from '@shortlink/client';

type KebabCase<Text extends string> = Text extends `${infer First}${infer Rest}`
  ? `${First extends Lowercase<First> ? First : `-${Lowercase<First>}`}${KebabCase<Rest>}`
  : Text;

/** The kinds as responses spell them. The kind is empty if the response did not come from a node. */
type ErrorKind = KebabCase<ProblemKind> | '';

/** Use this instead of comparing `error.kind`, whose type allows any string and therefore any misspelling. */
export function hasKind<Kind extends ErrorKind>(
  error: unknown,
  kind: Kind,
): error is ShortlinkError & { readonly kind: Kind } {
  return error instanceof ShortlinkError && error.kind === kind;
}
