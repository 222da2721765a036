// SPDX-License-Identifier: Apache-2.0
// One webhook on two shards in memory, with a receiver that a test controls.
import type { EventType } from '@shortlink/common/admin/audit-events.ts';
import { defined } from '@shortlink/common/assert.ts';
import type { HttpSender } from '../../../../ports/http-sender.ts';
import { newLinksService } from '../../../links/links.ts';
import type { LinksService } from '../../../links/links.ts';
import { FakeShards, fakeDependencies } from '../../../testing/fake-shards.ts';
import type { WebhookTools } from '../webhook-messages.ts';
import { Webhooks } from '../webhooks.ts';
import { webhookTools } from './webhook-tools.ts';

export interface Sent {
  readonly type: string;
  readonly data: { readonly id?: string; readonly subject?: string; readonly url?: string; readonly eventId?: string };
}

export interface DeliveryFixture {
  readonly shards: FakeShards;
  readonly tools: WebhookTools;
  readonly links: LinksService;
  readonly webhooks: Webhooks;
  readonly id: string;
  readonly requests: Sent[];
  readonly accepted: Sent[];
  respond: (request: Sent) => number | Promise<number>;
  /** Creates or updates each link. Its URL ends with the number of its changes. */
  readonly change: (...codes: readonly string[]) => Promise<void>;
}

export const dayMs: number = 24 * 3_600_000;
export const options: { readonly deadlineMs: number } = { deadlineMs: Infinity };

export async function startFixture(types?: readonly EventType[]): Promise<DeliveryFixture> {
  const shards = new FakeShards(['i']);
  shards.eventsKeepMs = 30 * dayMs;
  const send: HttpSender['send'] = async ({ body }) => {
    const request = JSON.parse(defined(body, 'the body')) as Sent;
    fixture.requests.push(request);
    const status = await fixture.respond(request);
    if (status < 300) fixture.accepted.push(request);
    return { kind: 'response', status };
  };
  const tools = webhookTools(fakeDependencies(shards), shards.eventsKeepMs, { send, close: () => undefined });
  const destinations = { schemes: new Set(['https']), ownHosts: new Set<string>() };
  const links = newLinksService(tools, { codeLength: 8, destinations });
  const webhooks = new Webhooks(tools);
  const { id } = await webhooks.create({ url: 'https://receiver.invalid/', types }, options);
  const counts = new Map<string, number>();
  const change = async (...codes: readonly string[]): Promise<void> => {
    for (const code of codes) {
      const count = (counts.get(code) ?? 0) + 1;
      counts.set(code, count);
      shards.nowMs++;
      const url = `https://example.org/${count}`;
      await (count === 1 ? links.create({ code, url }, options) : links.update(code, { url }, options));
    }
  };
  const fixture: DeliveryFixture = {
    shards,
    tools,
    links,
    webhooks,
    id,
    requests: [],
    accepted: [],
    respond: () => 204,
    change,
  };
  return fixture;
}

/** Returns a text such as `a/2` for the second change of the link `a`, and the type of any other message. */
export function summary({ type, data: { subject, url } }: Sent): string {
  return url === undefined ? type : `${subject}${new URL(url).pathname}`;
}
