// SPDX-License-Identifier: Apache-2.0
import assert from 'node:assert/strict';
import type { Api } from '@shortlink/client';
import { eventually } from './wait.ts';
import { startReceiver } from './webhook-receiver.ts';
import type { Receiver } from './webhook-receiver.ts';

/** The node options that `AuditedData` needs. A restored cluster needs them too. */
export const auditSettings = ['events.keepDays=1', 'webhooks.allowedNetworks=127.0.0.1'];

const url = 'https://example.com/';
const team = { name: 'legal', members: ['cy'] };
const creatorId = `team:${team.name}`;
const patienceMs = 60_000;

/**
 * Test data for the audit log: a team, blocked links that the team owns, their audit events, and a webhook for
 * `link.blocked` events. The links are at both ends of the key space.
 */
export class AuditedData implements Disposable {
  readonly #receiver: Receiver;
  readonly #webhookId: string;
  readonly #codes: string[] = [];
  #checks = 0;

  private constructor(receiver: Receiver, webhookId: string) {
    this.#receiver = receiver;
    this.#webhookId = webhookId;
  }

  /** @param upload a callback that moves all data written so far to the cold tier */
  static async write(api: Api.Methods, upload: () => Promise<unknown>): Promise<AuditedData> {
    await eventually(
      'the audit log to be enabled',
      async () => (await api.getCluster()).audit.state === 'on',
      patienceMs,
    );
    const receiver = await startReceiver();
    const { id, secret } = await api.createWebhook({ body: { url: receiver.url, types: ['link.blocked'] } });
    receiver.secret = secret;
    await api.setTeam({ name: team.name, body: { members: team.members } });
    const data = new AuditedData(receiver, id);
    data.#codes.push(...(await blockLinks(api, 'cold')));
    await upload();
    data.#codes.push(...(await blockLinks(api, 'hot')));
    return data;
  }

  /**
   * Checks that the data is still stored and that webhook deliveries are still signed with the original secret. After a
   * restore, the webhook must be paused.
   */
  async expectStored(api: Api.Methods, { isRestored = false } = {}): Promise<void> {
    const { teams } = await api.listTeams();
    assert.deepEqual([teams.length, teams[0]?.name, teams[0]?.members], [1, team.name, team.members]);
    for (const code of this.#codes) {
      await assert.rejects(api.updateLink({ code, body: { disabled: false } }), { kind: 'link-blocked' });
      const { events } = await api.listEvents({ code });
      const types = events.map(({ type }) => type);
      assert.deepEqual(types, ['link.created', 'link.transferred', 'link.blocked']);
      // The first event has the owner from before the transfer.
      assert.deepEqual([events[0]?.url, events[0]?.creatorId === creatorId], [url, false]);
      const unchanged = await api.listEvents({ code: `${code}-unchanged` });
      assert.deepEqual(
        unchanged.events.map((event) => [event.type, event.url]),
        [['link.created', url]],
      );
      // A block that had lost its cause would be unconfirmed. The scan starts just before the link.
      const scan = {
        kind: 'owner',
        value: creatorId,
        blocked: false,
        dryRun: true,
        cursor: code.slice(0, -1),
      } as const;
      const { unconfirmed, kept = 0 } = await api.blockMatchingLinks({ body: scan });
      assert.deepEqual([unconfirmed, kept > 0], [[], true]);
    }
    const id = this.#webhookId;
    assert.equal((await api.getWebhook({ id })).pauseReason, isRestored ? 'restored' : undefined);
    const expected = [...this.#codes, ...(await blockLinks(api, `check${this.#checks++}`))];
    if (isRestored) await api.updateWebhook({ id, body: { paused: false } });
    const isDelivered = (code: string): boolean => this.#receiver.deliveries.some(({ data }) => data.subject === code);
    await eventually('the webhook deliveries', () => expected.every(isDelivered), patienceMs);
    assert.deepEqual(this.#receiver.errors, []);
  }

  [Symbol.dispose](): void {
    this.#receiver[Symbol.dispose]();
  }
}

async function blockLinks(api: Api.Methods, name: string): Promise<readonly string[]> {
  const codes = [`0-blocked-${name}`, `z-blocked-${name}`];
  for (const code of codes) {
    await api.createLink({ body: { code: `${code}-unchanged`, url } });
    await api.createLink({ body: { code, url } });
    await api.transferLink({ body: { code, creatorId } });
    await api.blockLink({ body: { code } });
  }
  return codes;
}
