// SPDX-License-Identifier: Apache-2.0
// Names the links that a transfer or a merge has left with their owner.
import type { TransferProgress } from '@shortlink/client/transfer-links.ts';
import type { Io } from '@shortlink/common/cli/io.ts';
import { visibleText } from '@shortlink/common/cli/visible-text.ts';

export function printUnmovedLinks(io: Io, { removed, failures }: Pick<TransferProgress, 'removed' | 'failures'>): void {
  if (removed.length > 0)
    io.err(`shortlink: warning: restore these links from the trash to transfer them: ${removed.join(', ')}`);
  for (const { code, problem } of failures) io.err(visibleText(`shortlink: cannot transfer ${code}: ${problem}`));
}
