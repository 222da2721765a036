// SPDX-License-Identifier: Apache-2.0
import type { Api } from '@shortlink/client';
import type { VNode } from 'preact';
import { api } from '../state/api.ts';
import { useQuery } from '../state/use-query.ts';
import { formatNumber, plural } from '../text/format.ts';
import { linkName } from '../text/link-name.ts';
import { Dialog } from '../ui/dialog.tsx';
import { showToast } from '../ui/toasts.ts';

export function ResetClicksDialog({ link, onClose }: { readonly link: Api.Link; readonly onClose: () => void }): VNode {
  const { code, maxVisits } = link;
  const stats = useQuery(code, async (options) => api.getClicks({ code }, options)).data;
  const run = async (): Promise<void> => {
    await api.resetClicks({ body: { code } });
    showToast({ text: `Reset the clicks of ${linkName(code)}.` });
  };
  return (
    <Dialog
      title={`Reset the clicks of ${linkName(code)}?`}
      action={{ label: 'Reset clicks', isDangerous: true, run }}
      onClose={onClose}
    >
      <p>
        This erases {stats ? <strong>{plural(stats.total, 'click')}</strong> : 'its clicks'}
        {stats?.importedClicks && ` (${formatNumber(stats.importedClicks)} imported)`}, here and in the reports of its
        tags and campaigns. It cannot be undone. Later visits count again.
      </p>
      <p class="muted">
        The totals of its owner and of all links keep the clicks that were counted.
        {maxVisits !== undefined && ' Used visits still count towards its visit limit.'}
      </p>
    </Dialog>
  );
}
