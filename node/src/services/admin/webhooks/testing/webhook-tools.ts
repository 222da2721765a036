// SPDX-License-Identifier: Apache-2.0
import { createHmac } from 'node:crypto';
import { GuardedHttpSender } from '../../../../adapters/outbound/guarded-http-sender.ts';
import type { HttpSender } from '../../../../ports/http-sender.ts';
import { eventJson } from '../../../../servers/shared/event-json.ts';
import type { ServiceDependencies } from '../../../shared/dependencies.ts';
import { EventService } from '../../audit-log/events.ts';
import type { WebhookTools } from '../webhook-messages.ts';

const noNetwork: HttpSender = {
  send: async () => ({ kind: 'connectionFailed', message: 'this test has no network' }),
  close: () => undefined,
};

export function webhookTools(dependencies: ServiceDependencies, keepMs: number, sender = noNetwork): WebhookTools {
  return {
    ...dependencies,
    events: new EventService(dependencies, keepMs),
    sender,
    whyForbidden: async (url, timeoutMs) =>
      sender instanceof GuardedHttpSender ? sender.whyForbidden(url, timeoutMs) : undefined,
    hmacSha256: (key, message) => createHmac('sha256', key).update(message).digest(),
    eventJson,
  };
}
