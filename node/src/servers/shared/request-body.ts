// SPDX-License-Identifier: Apache-2.0
// Reads the body of an HTTP request, in any format, within its size limit and the node's memory. Bytes are counted as
// they arrive, so a chunked body is treated like one of declared length.
import type { IncomingMessage } from 'node:http';
import { ByteWriter } from '@shortlink/common/byte-writer.ts';
import { ServiceError } from '@shortlink/common/errors.ts';
import { bodyCost, copiesWhileArriving } from '../memory/body-cost.ts';
import { connectionClosed } from '../memory/request-memory.ts';
import { HttpError } from './error-body.ts';
import type { ServedRequest } from './served-request.ts';

/** An upload that sends nothing for this long, or for the idle timeout if that is shorter, has stalled. */
const silenceMaxMs = 30_000;

export class RequestBody {
  readonly message: IncomingMessage;
  readonly #request: ServedRequest;
  #sizeBytes = 0;
  #valueBytes = 0;

  constructor(request: ServedRequest) {
    this.message = request.message;
    this.#request = request;
  }

  /** The Content-Length, or 0 for a chunked body. */
  get declaredBytes(): number {
    return Number(this.message.headers['content-length'] ?? 0);
  }

  /**
   * Returns the whole body, however slowly it arrives. Call `reserveValues` before parsing it.
   * @throws ServiceError malformed, overloaded or tooLarge, HttpError requestTimeout
   */
  async read(maxBytes: number): Promise<Uint8Array> {
    const { message, declaredBytes } = this;
    const request = this.#request;
    if (declaredBytes > maxBytes) throw tooLarge(maxBytes);
    if (message.destroyed) throw connectionClosed();
    request.reservation.checkSize(bodyCost(declaredBytes));
    // The chunks are copied, because the client controls their number, and each needs far more than a byte.
    const writer = new ByteWriter();
    const { promise, resolve, reject } = Promise.withResolvers<void>();
    const silenceMs = Math.min(silenceMaxMs, request.services.idleTimeoutMs);
    let waiting: Promise<void> | undefined;
    const silence = setTimeout(() => {
      const { length } = writer;
      // After this thread stalls, timers run before the input that has arrived meanwhile.
      setImmediate(() => {
        if (writer.length === length && !message.isPaused()) reject(stalled(length, silenceMs));
      });
    }, silenceMs);
    const resume = (): void => {
      request.setUploading(true);
      silence.refresh();
      message.resume();
    };
    const onData = (chunk: Buffer): void => {
      try {
        if (writer.length + chunk.length > maxBytes) throw tooLarge(maxBytes);
        writer.raw(chunk);
        silence.refresh();
        waiting = request.acquire(copiesWhileArriving * writer.length)?.then(resume);
        if (waiting === undefined) return;
        request.setUploading(false);
        waiting.catch(reject);
      } catch (error) {
        reject(error);
      }
      message.pause();
    };
    const onEnd = (): void => resolve(waiting);
    const onError = (): void => reject(connectionClosed());
    request.setUploading(true);
    message.on('data', onData).on('end', onEnd).on('error', onError);
    try {
      await promise;
    } catch (error) {
      // Discarding the rest of the body takes time, in which other requests need the memory.
      request.reservation.release();
      throw error;
    } finally {
      clearTimeout(silence);
      request.setUploading(false);
      message.off('data', onData).off('end', onEnd).off('error', onError);
    }
    this.#sizeBytes = writer.length;
    return writer.finish();
  }

  /**
   * Counts the `pieces` of a streamed body, of which the consumer buffers at most `bufferedMaxBytes`.
   * @throws ServiceError overloaded or tooLarge
   */
  async *counted(pieces: AsyncIterable<Uint8Array>, bufferedMaxBytes: number): AsyncGenerator<Uint8Array> {
    const request = this.#request;
    request.reservation.checkSize(bodyCost(Math.min(this.declaredBytes, bufferedMaxBytes)));
    request.setUploading(true);
    for await (const piece of pieces) {
      request.setUploading(false);
      this.#sizeBytes = Math.min(this.#sizeBytes + piece.length, bufferedMaxBytes);
      const isFull = this.#sizeBytes === bufferedMaxBytes;
      await request.acquire(isFull ? bodyCost(bufferedMaxBytes) : copiesWhileArriving * this.#sizeBytes);
      yield piece;
      request.setUploading(true);
    }
    request.setUploading(false);
    await this.reserveValues(0);
  }

  /** Await this before building values from the body. @throws ServiceError overloaded or tooLarge */
  reserveValues(bytes: number): Promise<void> | undefined {
    this.#valueBytes += bytes;
    return this.#request.acquire(bodyCost(this.#sizeBytes, this.#valueBytes));
  }
}

function tooLarge(maxBytes: number): ServiceError {
  return new ServiceError('tooLarge', `the request body exceeds the limit of ${maxBytes} bytes`);
}

function stalled(bytes: number, silenceMs: number): HttpError {
  return new HttpError(
    'requestTimeout',
    `the upload stalled for ${silenceMs / 1000} s after ${bytes} bytes, so the request was not executed; send it again`,
  );
}
