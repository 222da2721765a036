// SPDX-License-Identifier: Apache-2.0
import type { IncomingMessage, ServerResponse } from 'node:http';
import { systemClock } from '../../adapters/system/system-clock.ts';
import { RequestBody } from '../shared/request-body.ts';
import { ServedRequest } from '../shared/served-request.ts';

/** For tests that call a route without its server. */
export function bodyOf(message: IncomingMessage, response: ServerResponse): RequestBody {
  const services = { clock: systemClock, timeoutMs: 5000, idleTimeoutMs: 60_000, onError: () => {} };
  return new RequestBody(new ServedRequest(services, message, response));
}
