// SPDX-License-Identifier: Apache-2.0
import type { VNode } from 'preact';
import { useState } from 'preact/hooks';
import { route } from '../state/route.ts';
import { canEdit } from '../state/session.ts';
import { ownerIn } from '../state/workspace.ts';
import { Button } from '../ui/button.tsx';
import { CopyButton } from '../ui/copy-button.tsx';
import { Dialog } from '../ui/dialog.tsx';
import { subjectKinds } from './compared.ts';
import type { Row } from './compared.ts';
import type { Chosen } from './filters.ts';
import type { Subject } from './report-subject.ts';
import { ShareButton } from './share-dialog.tsx';
import { zoneOf } from './time-zone.ts';

/** Names the time zone and the owner, because the recipient's own would give other figures. */
function portableUrl(): string {
  const params = new URLSearchParams(route.value.params);
  params.set('tz', zoneOf(params));
  params.set('creator', ownerIn(params) ?? '');
  return new URL(`#/overview?${params}`, location.href).href;
}

function reportSubject({ param, value }: Row, { tag, utmCampaign }: Chosen): Subject {
  if (param === 'compare') return { code: value };
  const campaign = utmCampaign === 'none' ? undefined : utmCampaign;
  return { tag, utmCampaign: campaign, creatorId: ownerIn(route.value.params), [subjectKinds[param].selector]: value };
}

export function ShareComparison({ rows, chosen }: { readonly rows: readonly Row[]; readonly chosen: Chosen }): VNode {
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
              {rows.map((row) => (
                <li key={row.id}>
                  <bdi class="grow">{row.label}</bdi>
                  <ShareButton subject={reportSubject(row, chosen)} />
                </li>
              ))}
            </ul>
          )}
        </Dialog>
      )}
    </>
  );
}
