// SPDX-License-Identifier: Apache-2.0
import { once } from 'node:events';
import http from 'node:http';
import https from 'node:https';
import type { AddressInfo } from 'node:net';
import { buffer } from 'node:stream/consumers';
import type { Api } from '@shortlink/client';
import { Webhook } from 'standardwebhooks';

export interface Delivery {
  readonly id: string;
  readonly type: string;
  readonly data: Api.AuditEvent;
}

export interface Receiver extends Disposable {
  readonly url: string;
  readonly deliveries: Delivery[];
  /** The requests that failed verification. */
  readonly errors: unknown[];
  secret: string;
  /** Returns the HTTP status of the response, or undefined to send no response. */
  respond: () => number | undefined;
}

/** Starts a loopback server that verifies each request with the reference library of Standard Webhooks. */
export async function startReceiver(tls?: https.ServerOptions): Promise<Receiver> {
  const server = tls === undefined ? http.createServer() : https.createServer(tls);
  server.on('request', (request: http.IncomingMessage, response: http.ServerResponse) => {
    const receive = (body: Buffer): void => {
      const headers = request.headers as Record<string, string>;
      const payload = new Webhook(receiver.secret).verify(body, headers) as Omit<Delivery, 'id'>;
      receiver.deliveries.push({ ...payload, id: headers['webhook-id'] ?? '' });
      const status = receiver.respond();
      if (status !== undefined) response.writeHead(status).end();
    };
    buffer(request)
      .then(receive, () => undefined)
      .catch((error: unknown) => {
        receiver.errors.push(error);
        response.writeHead(400).end();
      });
  });
  await once(server.listen(0, '127.0.0.1'), 'listening');
  const receiver: Receiver = {
    url: `${tls === undefined ? 'http' : 'https'}://127.0.0.1:${(server.address() as AddressInfo).port}/hooks/links`,
    deliveries: [],
    errors: [],
    secret: '',
    respond: () => 204,
    [Symbol.dispose]: () => server.close().closeAllConnections(),
  };
  return receiver;
}
