// SPDX-License-Identifier: Apache-2.0
// Declares what the HTTP dialect of streams needs, and what each request brings.
import type { IncomingMessage } from 'node:http';
import type { Clock, Timers } from '../../../ports/clock.ts';
import type { Random } from '../../../ports/random.ts';
import type { Caller } from '../../../services/shared/dependencies.ts';
import type { LargeMessages } from '../../../services/streams/large/large-messages.ts';
import type { StreamTails } from '../../../services/streams/stream-tails.ts';
import type { StreamService } from '../../../services/streams/streams.ts';
import type { TtlRefresher } from '../../../services/streams/ttl-refresher.ts';

export interface StreamRouteOptions {
  readonly streams: StreamService;
  readonly largeMessages: LargeMessages;
  readonly tails: StreamTails;
  readonly clock: Clock;
  readonly timers: Timers;
  readonly random: Random;
  /** Time limit of a call of the service. */
  readonly timeoutMs: number;
  /** How long a long-poll waits for messages. */
  readonly pollMs?: number;
  /** How long server-sent events flow until the client must connect again. */
  readonly eventsMs?: number;
}

export interface StreamTools extends Required<StreamRouteOptions> {
  readonly uses: TtlRefresher;
  /** Aborted when the node stops: live reads end then. */
  readonly stopping: AbortSignal;
}

export interface StreamRequest {
  /** Of the stream. */
  readonly name: string;
  readonly query: URLSearchParams;
  readonly message: IncomingMessage;
  readonly actor: Caller;
  /** Returns whether the client may still use the API. */
  readonly isAllowed: () => boolean;
}
