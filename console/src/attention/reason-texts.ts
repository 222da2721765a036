// SPDX-License-Identifier: Apache-2.0
import type { Api } from '@shortlink/client';

/** Why a link turns visitors away. */
export const reasonTexts: Readonly<Partial<Record<Api.LinkStatus, string>>> = {
  expired: 'Expired',
  usedUp: 'Used up',
  disabled: 'Disabled',
  deleted: 'Deleted',
  scheduled: 'Scheduled',
};
