// SPDX-License-Identifier: Apache-2.0
import type { VNode } from 'preact';
import { api } from '../state/api.ts';
import { formatTime } from '../text/format.ts';
import { linkName } from '../text/link-name.ts';
import { Dialog } from '../ui/dialog.tsx';
import { showToast } from '../ui/toasts.ts';

export function PurgeDialog({ code, onClose }: { readonly code: string; readonly onClose: () => void }): VNode {
  const run = async (): Promise<void> => {
    const {
      objectStoreUntil,
      backupsUntil = objectStoreUntil,
      otherCopies,
      warnings = [],
    } = await api.purgeLink({ body: { code } });
    const copies = backupsUntil ? ` Copies in storage and backups remain until ${formatTime(backupsUntil)}.` : '';
    const others = otherCopies ? ` No date covers ${otherCopies.join('; nor ')}.` : '';
    showToast({ text: `Purged ${[linkName(code), ...warnings].join('; ')}.${copies}${others}` });
  };
  return (
    <Dialog
      title={`Purge ${linkName(code)}?`}
      action={{ label: 'Purge link', isDangerous: true, run }}
      onClose={onClose}
    >
      <p class="muted">
        Its destination, history and clicks are erased. This cannot be undone. The code stays reserved, and neither the
        trash nor an import can bring the link back. To correct an import, repeat it and update the links instead.
      </p>
    </Dialog>
  );
}
