// SPDX-License-Identifier: Apache-2.0
import type { VNode } from 'preact';
import { plural } from '../text/format.ts';
import type { Planned } from './create-links.ts';

const shownMax = 8;

/** Lists the codes that the channels derive from a custom code. */
export function LinkPreview({ links }: { readonly links: readonly Planned[] }): VNode | null {
  const codes = links.filter(({ code, channels }) => code !== '' && channels.length > 0).map(({ code }) => code);
  if (codes.length === 0) return null;
  return (
    <div class="link-preview badges" role="group" aria-label="Preview">
      <small>Creates</small>
      {codes.slice(0, shownMax).map((code) => (
        <bdi key={code} class="badge">
          /{code}
        </bdi>
      ))}
      {codes.length > shownMax && <small>and {plural(codes.length - shownMax, 'other')}</small>}
    </div>
  );
}
