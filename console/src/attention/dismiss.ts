// SPDX-License-Identifier: Apache-2.0
import type { Api } from '@shortlink/client';
import { api, hasStatus } from '../state/api.ts';
import { refreshQueries } from '../state/use-query.ts';
import { linkName } from '../text/link-name.ts';
import { showToast } from '../ui/toasts.ts';

/** Unknown codes are dismissed permanently. Below feature level 11, those who change all links can do it for 30 days. */
export async function dismiss({ kind, code }: Api.AttentionEntry, changesAll: boolean): Promise<void> {
  const send = async (body: Api.Dismissal): Promise<Api.Dismissal> => {
    await api.dismissAttention({ body }).finally(refreshQueries);
    return body;
  };
  const sent = await send({ kind, code, ...(kind === 'unknownCode' && { permanent: true }) }).catch(
    async (error: unknown) => {
      if (!hasStatus(error, 412) || !changesAll) throw error;
      return send({ kind, code });
    },
  );
  showToast({
    text: `Dismissed ${linkName(code)} ${sent.permanent === true ? 'permanently' : 'for 30 days'}`,
    undo: async () => void (await send({ ...sent, dismissed: false })),
  });
}
