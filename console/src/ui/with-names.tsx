// SPDX-License-Identifier: Apache-2.0
import type { VNode } from 'preact';
import { useOwnerNames, withNames } from '../state/owner-names.ts';

/** Shows a message of the node with names instead of the IDs of people. */
export function WithNames({ text }: { readonly text: string }): VNode {
  return <>{withNames(text, useOwnerNames())}</>;
}
