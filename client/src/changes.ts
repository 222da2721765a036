// SPDX-License-Identifier: Apache-2.0
import type { AckOption } from './api-route.ts';
import type { Methods } from './api.gen.ts';
import type { IfRevision, Link, LinkChanges, NewLink } from './links.ts';

/** Messages to append to a JSON stream, with optional conditions. */
export interface Append {
  readonly stream: string;
  readonly messages: readonly unknown[];
  /** Creates the stream if it does not exist. */
  readonly create?: boolean;
  /** The number that the first message must be assigned. */
  readonly expectedNumber?: number;
  /** The fencing token that the stream must have. */
  readonly fence?: string;
  /** Enables deduplication of retried batches. `sequence` starts at 0 in each epoch. */
  readonly producer?: { readonly id: string; readonly epoch: number; readonly sequence: number };
  /** Closes the stream after these messages. */
  readonly close?: boolean;
}

/** One operation of a transaction. */
export type Part =
  | { readonly createLink: NewLink & { readonly code: string } }
  | { readonly updateLink: LinkChanges & IfRevision & { readonly code: string } }
  | { readonly deleteLink: IfRevision & { readonly code: string } }
  /** `ifRevision: 0`: the key must not exist. */
  | { readonly putKey: IfRevision & { readonly key: string; readonly value: string } }
  | { readonly deleteKey: IfRevision & { readonly key: string } }
  | { readonly appendStream: Append }
  | { readonly deleteStream: { readonly stream: string } }
  /** Deletes the messages before a number. */
  | { readonly trimStream: { readonly stream: string; readonly before: number } }
  /** Sets the fencing token. Later appends that specify a different one are rejected. */
  | { readonly setFence: { readonly stream: string; readonly fence?: string } };

export interface Written {
  readonly revision: number;
  /** Whether the key existed before. */
  readonly existed: boolean;
}

/** The number of the first appended (or retained) message, and the number that the next message will get. */
export interface Numbers {
  readonly firstNumber: number;
  readonly nextNumber: number;
}

type ResultOf<P> = P extends { readonly createLink: unknown } | { readonly updateLink: unknown }
  ? Link
  : P extends { readonly deleteLink: unknown }
    ? { readonly revision: number }
    : P extends { readonly putKey: unknown } | { readonly deleteKey: unknown }
      ? Written
      : Numbers;

export interface Changed<Parts extends readonly Part[]> {
  /** The revision shared by everything that the transaction changed. */
  readonly revision: number;
  readonly results: { readonly [Place in keyof Parts]: ResultOf<Parts[Place]> };
  /** Names the aliases of a link that the transaction stopped. */
  readonly warnings?: readonly string[];
}

export async function change<const Parts extends readonly Part[]>(
  api: Methods,
  parts: Parts,
  ack?: AckOption['ack'],
): Promise<Changed<Parts>> {
  return (await api.change({ body: parts, ack })) as Changed<Parts>;
}
