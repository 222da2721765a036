// SPDX-License-Identifier: Apache-2.0
// Connects the webhook services to the network.
import { hmacSha256 } from '../../adapters/hmac.ts';
import { GuardedHttpSender } from '../../adapters/outbound/guarded-http-sender.ts';
import { systemTimers } from '../../adapters/system/system-timers.ts';
import type { Config } from '../../config/options.ts';
import { eventJson } from '../../servers/shared/event-json.ts';
import type { EventService } from '../../services/admin/audit-log/events.ts';
import { WebhookDeliverer } from '../../services/admin/webhooks/webhook-deliverer.ts';
import type { WebhookTools } from '../../services/admin/webhooks/webhook-messages.ts';
import { Webhooks } from '../../services/admin/webhooks/webhooks.ts';
import type { ServiceDependencies } from '../../services/shared/dependencies.ts';
import type { MetricsSink } from '../../telemetry/sink.ts';

export interface WebhookServices {
  readonly webhooks: Webhooks;
  /** Creates and starts the delivery of events. One per process is enough. */
  readonly newWebhookDeliverer: (onError: (error: unknown) => void) => WebhookDeliverer;
}

export function newWebhookServices(
  { allowedNetworks }: Config['webhooks'],
  dependencies: ServiceDependencies & { readonly events: EventService },
  metrics: MetricsSink,
): WebhookServices {
  const sender = new GuardedHttpSender({ allowedNetworks, setting: 'webhooks.allowedNetworks' });
  const tools: WebhookTools = {
    ...dependencies,
    sender,
    whyForbidden: async (url, timeoutMs) => sender.whyForbidden(url, timeoutMs),
    hmacSha256,
    eventJson,
  };
  const webhooks = new Webhooks(tools);
  return {
    webhooks,
    newWebhookDeliverer: (onError) => {
      const deliverer = new WebhookDeliverer({ ...tools, timers: systemTimers, metrics, onError });
      webhooks.onChange = () => deliverer.wake();
      return deliverer;
    },
  };
}
