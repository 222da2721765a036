// SPDX-License-Identifier: Apache-2.0
import type { VNode } from 'preact';
import { useState } from 'preact/hooks';
import { route } from '../state/route.ts';
import { canEdit } from '../state/session.ts';
import { Button } from '../ui/button.tsx';
import { CopyButton } from '../ui/copy-button.tsx';
import { Dialog } from '../ui/dialog.tsx';
import { subjectKinds } from './compared.ts';
import type { Row } from './compared.ts';
import { ShareButton } from './share-dialog.tsx';
import { zoneOf } from './time-zone.ts';

/** Without the time zone, the recipient's own would divide the clicks into other days. */
function portableUrl(): string {
  const params = new URLSearchParams(route.value.params);
  params.set('tz', zoneOf(params));
  return new URL(`#/overview?${params}`, location.href).href;
}

export function ShareComparison({ rows }: { readonly rows: readonly Row[] }): VNode {
  const [isOpen, setOpen] = useState(false);
  return (
    <>
      <Button icon="share" disabled={rows.length === 0} onClick={() => setOpen(true)}>
        Share
      </Button>
      {isOpen && (
        <Dialog title="Share this comparison" onClose={() => setOpen(false)}>
          <p>Colleagues who can see these links open this URL after they sign in.</p>
          <div class="secret">
            <code class="grow">{portableUrl()}</code>
            <CopyButton text={portableUrl()} />
          </div>
          <p>
            For someone without an account, save the comparison as a PDF under <strong>Export</strong>
            {canEdit() && ', or share a report of each part'}.
          </p>
          {canEdit() && (
            <ul class="shared-reports" aria-label="Parts of the comparison">
              {rows.map(({ id, label, param, value }) => (
                <li key={id}>
                  <bdi class="grow">{label}</bdi>
                  <ShareButton subject={{ [subjectKinds[param].selector]: value }} />
                </li>
              ))}
            </ul>
          )}
        </Dialog>
      )}
    </>
  );
}
