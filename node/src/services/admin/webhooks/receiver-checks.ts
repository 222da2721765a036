// SPDX-License-Identifier: Apache-2.0
// Checks the URL and the Authorization header of a webhook before they are stored. Every function throws ServiceError.
import { webhookLimits } from '@shortlink/common/admin/webhooks.ts';
import { ServiceError } from '@shortlink/common/errors.ts';
import { releaseFor } from '@shortlink/common/levels.ts';
import type { Webhook } from '../../../core/access/stored-webhook.ts';
import { levelOf } from '../../../core/cluster/cluster-map.ts';
import { remainingMs } from '../../../ports/deadline.ts';
import type { CallOptions } from '../../../ports/shards.ts';
import { checkUrl } from '../../links/fields/allowed-urls.ts';
import { currentMap } from '../../shared/find-shard.ts';
import type { WebhookTools } from './webhook-messages.ts';
import { webhookLevel } from './webhook-records.ts';

const { urlMaxBytes, authorizationMaxBytes } = webhookLimits;
const lookupMaxMs = 2000;

/** Returns the URL in its stored form. */
export async function checkReceiver(tools: WebhookTools, given: string, options: CallOptions): Promise<string> {
  const url = checkUrl(given, { schemes: new Set(['https', 'http']), ownHosts: new Set() });
  const problem =
    url.length > urlMaxBytes
      ? `the URL must be at most ${urlMaxBytes} bytes`
      : await tools.whyForbidden(url, Math.min(lookupMaxMs, remainingMs(tools.clock, options)));
  if (problem === undefined) return url;
  throw new ServiceError('invalid', problem, { field: 'url' });
}

/** No message quotes the header, because it is a secret. */
export function checkAuthorization({ shards }: WebhookTools, { url, authorization }: Webhook): void {
  if (authorization === undefined) return;
  const field = 'authorization';
  if (authorization.length > authorizationMaxBytes || !/^[!-~](?:[ -~]*[!-~])?$/.test(authorization)) {
    const message = `the Authorization header must be 1 to ${authorizationMaxBytes} printable ASCII characters, without a space at either end`;
    throw new ServiceError('invalid', message, { field });
  }
  if (/^authorization ?:/i.test(authorization))
    throw new ServiceError('invalid', 'specify only the value of the header, without "Authorization:"', { field });
  // The record of all webhooks has room for this much.
  if (JSON.stringify(url + authorization).length - 2 > urlMaxBytes + authorizationMaxBytes) {
    const message = `the URL and the Authorization header must be at most ${urlMaxBytes + authorizationMaxBytes} bytes together, where quotes and backslashes count twice`;
    throw new ServiceError('invalid', message, { field });
  }
  if (levelOf(currentMap(shards)) < webhookLevel) {
    const message = `an Authorization header requires feature level ${webhookLevel}; upgrade all nodes to ${releaseFor(webhookLevel)}, and raise the level`;
    throw new ServiceError('preconditionFailed', message, { field });
  }
}
