// SPDX-License-Identifier: Apache-2.0
import type { VNode } from 'preact';
import { formatTime, relativeTime } from '../text/format.ts';

/** A relative time, with the exact time as its tooltip. */
export function Time({ value }: { readonly value: string }): VNode {
  return (
    <time dateTime={value} title={formatTime(value)}>
      {relativeTime(value, Date.now())}
    </time>
  );
}
