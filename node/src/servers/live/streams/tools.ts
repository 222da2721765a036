// SPDX-License-Identifier: Apache-2.0
// The dependencies and the request type shared by the stream handlers.
import type { IncomingMessage } from 'node:http';
import type { Clock, Timers } from '../../../ports/clock.ts';
import type { Random } from '../../../ports/random.ts';
import type { Acks } from '../../../services/data/acks/acks.ts';
import type { LargeMessages } from '../../../services/data/streams/large/large-messages.ts';
import type { StreamTails } from '../../../services/data/streams/stream-tails.ts';
import type { StreamService } from '../../../services/data/streams/streams.ts';
import type { TtlRefresher } from '../../../services/data/streams/ttl-refresher.ts';
import type { Caller } from '../../../services/shared/dependencies.ts';
import type { RequestBody } from '../../shared/request-body.ts';

export interface StreamRouteOptions {
  readonly streams: StreamService;
  readonly acks: Acks;
  /** Called when an append with the acknowledgement level `none` fails. */
  readonly onLostAppend: (error: unknown) => void;
  readonly largeMessages: LargeMessages;
  readonly tails: StreamTails;
  readonly clock: Clock;
  readonly timers: Timers;
  readonly random: Random;
  /** The timeout of a request after its body has arrived, and of each page of a long response. */
  readonly timeoutMs: number;
  /** How long a long-poll waits for messages. */
  readonly pollMs?: number;
  /** How long an event response lasts before the client must reconnect. */
  readonly eventsMs?: number;
}

export interface StreamTools extends Required<StreamRouteOptions> {
  readonly ttlRefresher: TtlRefresher;
  /** Aborted when the node starts to shut down. */
  readonly stopping: AbortSignal;
  /**
   * The stop function of each live read, to be called on shutdown. Live reads do not listen on `stopping`, because
   * adding a listener to an AbortSignal takes time proportional to the number of existing listeners.
   */
  readonly liveReads: Set<() => void>;
}

export interface StreamRequest {
  /** The stream name. */
  readonly name: string;
  readonly query: URLSearchParams;
  readonly message: IncomingMessage;
  readonly body: RequestBody;
  readonly actor: Caller;
  /** Whether the client is still authorized. */
  readonly isAllowed: () => boolean;
}
