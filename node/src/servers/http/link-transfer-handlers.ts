// SPDX-License-Identifier: Apache-2.0
// Implements the import and export of links.
import type { linkTransferOperations } from '@shortlink/api/resources/link-transfer.ts';
import type { ClickService } from '../../services/clicks/clicks.ts';
import type { TransferService } from '../../services/transfer/transfer.ts';
import type { Handlers } from './handler.ts';
import { linkJson } from './link-json.ts';

export function linkTransferHandlers(
  transfer: TransferService,
  clicks: ClickService,
): Handlers<typeof linkTransferOperations> {
  return {
    importLinks: async ({ body: { links: rows, ...settings } }, { options }) => {
      const imported = rows.map(({ createdAt, expiresAt, validFrom, usedVisits, ...row }) => ({
        ...row,
        createdAtMs: createdAt,
        expiresAtMs: expiresAt,
        validFromMs: validFrom,
        importedVisits: usedVisits,
      }));
      return { results: await transfer.import(imported, { ...options, ...settings }) };
    },
    exportLinks: async ({ cursor = '' }, { options, principal }) => {
      const page = await transfer.export(cursor, options);
      const totals = await clicks.totals(page.links, options);
      const used = await transfer.usedVisits(page.links, options);
      const exported = page.links.map((link, i) => {
        const { domain: _domain, revision: _revision, updatedAt: _updatedAt, expiresAt, ...fields } = linkJson(link);
        const passwordHash = principal?.scope === 'admin' ? link.passwordHash : undefined;
        const usedVisits = used[i] === 0 ? undefined : used[i];
        return { ...fields, expiresAt: expiresAt ?? undefined, clicks: totals[i] ?? 0, passwordHash, usedVisits };
      });
      return { links: exported, nextCursor: page.next };
    },
  };
}
