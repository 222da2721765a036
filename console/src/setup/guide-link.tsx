// SPDX-License-Identifier: Apache-2.0
import type { VNode } from 'preact';

/** Opens a numbered step of docs/team-setup.md, which the node serves with the console. */
export function GuideLink({ step, children }: { readonly step: number; readonly children: string }): VNode {
  return (
    <a class="text-link" href={`setup.html#step-${step}`} target="_blank" rel="noreferrer">
      {children}
    </a>
  );
}
