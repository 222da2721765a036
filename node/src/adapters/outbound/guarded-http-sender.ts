// SPDX-License-Identifier: Apache-2.0
// Sends HTTP requests only to addresses that the policy allows. The check runs inside the socket's own name lookup, so
// the checked addresses are the ones that it connects to, and a name cannot change its address in between (DNS
// rebinding). `fetch` has no such hook, which is why this adapter uses `node:http` and `node:https`.
import type { LookupAddress } from 'node:dns';
import dns from 'node:dns/promises';
import http from 'node:http';
import type { IncomingHttpHeaders } from 'node:http';
import https from 'node:https';
import { isIP } from 'node:net';
import type { LookupFunction } from 'node:net';
import type { Readable } from 'node:stream';
import { constants, createUnzip } from 'node:zlib';
import type { HttpSender, OutboundRequest, SendFailure, SendResult } from '../../ports/http-sender.ts';
import { addressPolicy } from './address-policy.ts';

export interface SenderOptions {
  readonly allowedNetworks: readonly string[];
  /** The option or flag that sets `allowedNetworks`, for error messages. */
  readonly setting: string;
  /** Defaults to the system's resolver. */
  readonly resolve?: (hostname: string) => Promise<readonly LookupAddress[]>;
}

/** An `AbortSignal` would add a third to the CPU time of a request, and a webhook sends thousands per second. */
interface Deadline {
  hasPassed: boolean;
  outgoing: http.ClientRequest | undefined;
}

const idleTimeoutMs = 4000;
/** Accepts the responses that browsers accept. Lenient parsing is safe, because no response is passed on. */
const parsing = { maxHeaderSize: 256 * 1024, insecureHTTPParser: true };

class ForbiddenAddress extends Error {}
class ResolverFailure extends Error {}

export class GuardedHttpSender implements HttpSender {
  readonly #options: SenderOptions;
  readonly #isAllowed: (address: string) => boolean;
  readonly #http: http.Agent;
  readonly #https: https.Agent;
  #isClosed = false;

  constructor(options: SenderOptions) {
    this.#options = options;
    this.#isAllowed = addressPolicy(options.allowedNetworks);
    const agentOptions = { keepAlive: true, timeout: idleTimeoutMs, autoSelectFamily: true, lookup: this.#lookup };
    this.#http = new http.Agent(agentOptions);
    this.#https = new https.Agent(agentOptions);
  }

  async send(request: OutboundRequest): Promise<SendResult> {
    const deadline: Deadline = { hasPassed: false, outgoing: undefined };
    const timer = setTimeout(() => {
      deadline.hasPassed = true;
      deadline.outgoing?.destroy(new Error('the request has timed out'));
    }, request.timeoutMs);
    try {
      const url = new URL(request.url);
      // Sockets do not look up a host that is already an address.
      const host = hostOf(url);
      if (isIP(host) !== 0 && !this.#isAllowed(host)) throw this.#forbidden(host);
      return await this.#exchange(url, request, deadline);
    } catch (error) {
      return deadline.hasPassed
        ? { kind: 'timeout', message: `no response within ${request.timeoutMs / 1000} s` }
        : failureOf(error);
    } finally {
      clearTimeout(timer);
    }
  }

  /** Returns why `send` would not connect to the URL's host, without connecting. A name that has no address yet is accepted. */
  async whyForbidden(url: string, timeoutMs: number): Promise<string | undefined> {
    const host = hostOf(new URL(url));
    if (isIP(host) !== 0) return this.#isAllowed(host) ? undefined : this.#forbidden(host).message;
    return new Promise((resolve) => {
      const timer = setTimeout(() => resolve(undefined), timeoutMs);
      this.#lookup(host, {}, (error) => {
        clearTimeout(timer);
        resolve(error instanceof ForbiddenAddress ? error.message : undefined);
      });
    });
  }

  close(): void {
    this.#isClosed = true;
    this.#http.destroy();
    this.#https.destroy();
  }

  async #exchange(url: URL, request: OutboundRequest, deadline: Deadline): Promise<SendResult> {
    if (this.#isClosed) throw new Error('the process is shutting down');
    const { method, headers, body, read } = request;
    const [client, agent] = url.protocol === 'https:' ? [https, this.#https] : [http, this.#http];
    return new Promise((resolve, reject) => {
      let hasResponse = false;
      const outgoing = client.request(url, { method, headers, agent, ...parsing }, (response) => {
        hasResponse = true;
        const { statusCode: status = 0, headers: fields } = response;
        const { location, 'set-cookie': setCookies, 'content-type': type = '' } = fields;
        const result = {
          kind: 'response',
          status,
          location,
          retryAfterMs: retryAfterMsOf(fields),
          setCookies,
        } as const;
        response.on('error', () => undefined);
        if (status === 200 && read?.contentType.test(type) === true)
          return resolve(bodyOf(response, read.maxBytes).then((bytes) => ({ ...result, content: { type, bytes } })));
        response.resume();
        // Keep the connection only if the whole body arrived with the headers.
        setImmediate(() => {
          if (!response.complete) outgoing.destroy();
          resolve(result);
        });
      });
      deadline.outgoing = outgoing;
      outgoing.on('error', (error: NodeJS.ErrnoException) => {
        if (hasResponse) return;
        hasResponse = true;
        // The server may have closed an idle connection just as it was reused.
        if (outgoing.reusedSocket && error.code === 'ECONNRESET' && !deadline.hasPassed)
          resolve(this.#exchange(url, request, deadline));
        else reject(error);
      });
      // An unrequested protocol upgrade closes the request with neither a response nor an error.
      outgoing.on('close', () => hasResponse || reject(new Error('the connection closed without a response')));
      outgoing.end(body);
    });
  }

  /** With `autoSelectFamily`, sockets always ask for all addresses. */
  readonly #lookup: LookupFunction = (hostname, _options, done) => {
    const { resolve = async (name) => dns.lookup(name, { all: true }) } = this.#options;
    resolve(hostname).then(
      (addresses) => {
        const allowed = addresses.filter(({ address }) => this.#isAllowed(address));
        done(allowed.length > 0 ? null : this.#forbidden(`${addresses[0]?.address} (${hostname})`), allowed);
      },
      (error: NodeJS.ErrnoException) =>
        done(error.code === 'ENOTFOUND' ? error : new ResolverFailure(error.message), []),
    );
  };

  #forbidden(address: string): Error {
    return new ForbiddenAddress(`${address} is not a public address; to allow it, add it to ${this.#options.setting}`);
  }
}

function hostOf({ hostname }: URL): string {
  return hostname.replace(/^\[(.*)\]$/, '$1');
}

/** Some servers compress a body although the request forbids it. `maxBytes` applies before and after decompression. */
async function bodyOf(response: http.IncomingMessage, maxBytes: number): Promise<Uint8Array> {
  const bytes = await firstBytes(response, maxBytes);
  if (!/^(?:(?:x-)?gzip|deflate)$/i.test(response.headers['content-encoding'] ?? '')) return bytes;
  // This flush mode accepts a truncated body.
  const unzip = createUnzip({ finishFlush: constants.Z_SYNC_FLUSH }).on('error', () => undefined);
  return firstBytes(unzip.end(bytes), maxBytes);
}

/** Resolves with what has arrived when the stream ends, fails or reaches `maxBytes`. */
async function firstBytes(stream: Readable, maxBytes: number): Promise<Uint8Array> {
  const chunks: Buffer[] = [];
  let length = 0;
  stream.on('data', (chunk: Buffer) => {
    chunks.push(chunk);
    length += chunk.length;
    if (length >= maxBytes) stream.destroy();
  });
  await new Promise((resolve) => void stream.on('close', resolve));
  return Buffer.concat(chunks, Math.min(length, maxBytes));
}

function failureOf(thrown: unknown): SendFailure {
  // A host with several addresses fails with one error for each.
  const error = (thrown instanceof AggregateError ? thrown.errors[0] : thrown) as NodeJS.ErrnoException;
  if (error instanceof ForbiddenAddress) return { kind: 'forbiddenAddress', message: error.message };
  if (error.code === 'ENOTFOUND') return { kind: 'unknownHost', message: 'the host name does not exist' };
  const message = error.code === 'EPROTO' ? 'the TLS handshake failed' : error.message.slice(0, 200);
  return { kind: error instanceof ResolverFailure ? 'resolverFailed' : 'connectionFailed', message };
}

/**
 * Returns the delay that a `Retry-After` header requests (RFC 9110, section 10.2.3). A date is compared with the
 * response's own `Date`, because the server's clock may differ from ours.
 */
function retryAfterMsOf({ 'retry-after': value, date = '' }: IncomingHttpHeaders): number | undefined {
  if (value === undefined) return undefined;
  if (/^\d+(?:\.\d+)?$/.test(value)) return Math.ceil(Number(value) * 1000);
  const atMs = parseHttpDate(value);
  return atMs === undefined ? undefined : Math.max(0, atMs - (parseHttpDate(date) ?? Date.now()));
}

/** The obsolete asctime format names no time zone, but is also in GMT. */
function parseHttpDate(text: string): number | undefined {
  const ms = /^[A-Z][a-z]{2}/.test(text) ? Date.parse(text.endsWith('GMT') ? text : `${text} GMT`) : Number.NaN;
  return Number.isNaN(ms) ? undefined : ms;
}
