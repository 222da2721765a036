// SPDX-License-Identifier: Apache-2.0
import type { Api } from '@shortlink/client';

export function keyOf({ kind, code }: Api.AttentionEntry): string {
  return `${kind} ${code}`;
}
