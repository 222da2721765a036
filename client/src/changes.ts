// SPDX-License-Identifier: Apache-2.0
import { mutationHeaders } from './links.ts';
import type { IfRevision, Link, LinkChanges, NewLink } from './links.ts';
import type { Transport } from './transport.ts';

/** The messages that an append adds to a stream of JSON values, and its conditions. */
export interface Append {
  readonly stream: string;
  readonly messages: readonly unknown[];
  /** Creates the stream if there is none. */
  readonly create?: boolean;
  /** The number that the first message must get. */
  readonly expectedNumber?: number;
  /** The fence that the stream must have. */
  readonly fence?: string;
  /** Lets the stream refuse batches that it has already: number those of an epoch from 0. */
  readonly producer?: { readonly id: string; readonly epoch: number; readonly sequence: number };
  /** Takes no messages after these. */
  readonly close?: boolean;
}

/** One thing that is changed together with others. */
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
  /** From now on, appends that name a fence must name this one. */
  | { readonly setFence: { readonly stream: string; readonly fence?: string } };

export interface Written {
  readonly revision: number;
  /** Whether the key existed before. */
  readonly existed: boolean;
}

/** Numbers of the first message that was appended or is kept, and of the next one. */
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
  /** Of everything that was changed. */
  readonly revision: number;
  readonly results: { readonly [Place in keyof Parts]: ResultOf<Parts[Place]> };
}

export async function change<const Parts extends readonly Part[]>(
  transport: Transport,
  parts: Parts,
): Promise<Changed<Parts>> {
  const headers = { 'content-type': 'application/json', ...mutationHeaders() };
  const request = { method: 'POST', path: '/api/v1/changes', headers, body: JSON.stringify(parts) };
  return (await (await transport.ask(request)).json()) as Changed<Parts>;
}
