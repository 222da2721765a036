// SPDX-License-Identifier: Apache-2.0
import { lengthPrefixed, messageHeaderBytes } from './grpc-framing.ts';
import type { Http2Connection } from './http2-connection.ts';

/** Makes a unary call and returns the response message. Rejects if the call fails. */
export function callUnary(connection: Http2Connection, path: string, message: Uint8Array): Promise<Uint8Array> {
  return new Promise((resolve, reject) => {
    const received: Buffer[] = [];
    const stream = connection.startStream(path, {
      onData: (bytes) => received.push(bytes),
      onError: reject,
      onEnd: () => {
        const first = received[0];
        const body = received.length === 1 && first !== undefined ? first : Buffer.concat(received);
        if (body.length >= messageHeaderBytes) resolve(body.subarray(messageHeaderBytes));
        else reject(new Error(`${connection.address} failed the call without a response message`));
      },
    });
    stream.send(lengthPrefixed(message), true);
  });
}
