// SPDX-License-Identifier: Apache-2.0
// Runs a history on a real node, restores a backup of it, and compares the responses of all read operations.
import { setTimeout } from 'node:timers/promises';
import type { OutputOf, Result } from './connection.ts';
import { differencesOf } from './differences.ts';
import { startIdentityProvider } from './drivers/identity-provider.ts';
import { currentBuild, RealNode, recordingMs } from './drivers/real-node.ts';
import { History } from './history.ts';
import type { Plan } from './history.ts';
import { readEverything } from './reads.ts';

/** What a restore changes, with the words in which the manual says so. */
export const documentedDifferences = [
  {
    page: 'docs/operations/restore.md',
    words: 'must be issued again',
    pattern: /^getSession\(signed token\) status: 200 → 401$/,
  },
  {
    page: 'docs/operations/restore.md',
    words: 'are paused',
    pattern:
      /^(?:listWebhooks|getWebhook|getUserIntegrations)\(.*\) (?:webhooks\[\]\.)?(?:status|pauseReason|warning): .*"(?:paused"|restored"|it is paused, because the cluster was restored)/,
  },
  {
    page: 'docs/reference/access-rules.md',
    words: 'a restore each invalidate it',
    pattern: /^previewInvitation\(.*\) status:|\binvitation(?:ExpiresAt|Invalid):/,
  },
];

/** The request for the backup is audited while the backup runs, so the backup may contain its event. */
function withoutBackupEvent(result: Result): Result {
  if (result.route !== 'listEvents' || !result.isAccepted) return result;
  const { events } = result.body as OutputOf<'listEvents'>;
  return { ...result, body: { events: events.filter((event) => !JSON.stringify(event).includes('/admin/backups')) } };
}

/** An expiry gets a revision of its own when the node reclaims the link, which it can do at any time. */
function withoutExpiryRevision(result: Result): Result {
  if (result.route !== 'linkHistory' || !result.isAccepted) return result;
  const body = result.body as OutputOf<'linkHistory'>;
  const versions = body.versions.map((one) => (one.action === 'expired' ? { ...one, revision: undefined } : one));
  return { ...result, body: { ...body, versions } };
}

/** Returns the history, with the guarantees that it broke and the differences that the manual does not list. */
export async function compareRestore(
  plan: Plan,
): Promise<{ readonly text: string; readonly problems: readonly string[] }> {
  await using provider = await startIdentityProvider();
  const node = await RealNode.start(provider, currentBuild);
  await using history = new History(node);
  const violations = await history.run(plan);
  // The node records a shared public host again if the last step has assigned it to a domain.
  await setTimeout(recordingMs);
  const read = async (): Promise<readonly Result[]> =>
    (await readEverything(history.world)).map(withoutBackupEvent).map(withoutExpiryRevision);
  const before = await read();
  history.world.connection.disconnect();
  await node.restoreFromBackup();
  const after = await read();
  const added = differencesOf(after, before).filter((line) => line.endsWith('→ undefined'));
  const differences = [
    ...differencesOf(before, after),
    ...added.map((line) => line.replace(/: (.*) → undefined$/, ': undefined → $1')),
  ];
  const undocumented = differences.filter((line) => !documentedDifferences.some(({ pattern }) => pattern.test(line)));
  return { text: history.text, problems: [...violations, ...undocumented] };
}
