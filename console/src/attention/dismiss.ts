// SPDX-License-Identifier: Apache-2.0
import type { Api } from '@shortlink/client';
import { api } from '../state/api.ts';
import { refreshQueries } from '../state/use-query.ts';
import { linkName } from '../text/link-name.ts';
import { showToast } from '../ui/toasts.ts';

/** Unknown codes are dismissed permanently. */
export async function dismiss({ kind, code }: Api.AttentionEntry): Promise<void> {
  const body = { kind, code, ...(kind === 'unknownCode' && { permanent: true }) };
  await api.dismissAttention({ body }).finally(refreshQueries);
  showToast({
    text: `Dismissed ${linkName(code)} ${body.permanent ? 'permanently' : 'for 30 days'}`,
    undo: async () => api.dismissAttention({ body: { ...body, dismissed: false } }).finally(refreshQueries),
  });
}
