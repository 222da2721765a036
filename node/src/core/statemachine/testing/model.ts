// SPDX-License-Identifier: Apache-2.0
import { fromUtf8, toHex } from '@shortlink/common/bytes.ts';
import { firstLevel } from '@shortlink/common/levels.ts';
import type { CreateLink } from '../../links/commands/create-link.ts';
import type { CreateLinks } from '../../links/commands/create-links.ts';
import type { DeleteLink } from '../../links/commands/delete-link.ts';
import type { UpdateLink } from '../../links/commands/update-link.ts';
import type { Link } from '../../links/rows/link.ts';
import { NewLinkReader } from '../../links/rows/new-link-rows.ts';
import type { NewLinkFields } from '../../links/rows/new-link-rows.ts';
import { expiredLinkLevel } from '../../stored-levels.ts';
import type { CommandResult, LinkNotCreated } from '../results/command-result.ts';
import type { HistoryCommand } from './histories.ts';

interface ModelKey {
  readonly value: string;
  readonly createRevision: number;
  readonly revision: number;
  readonly version: number;
}

type ModelLink = Link | 'deleted' | 'expired';
type Mutation = Extract<HistoryCommand, { readonly dedup: unknown }>;

/**
 * A reference model of a shard, built on plain maps, without generations, rows or idempotency windows. The model never
 * forgets an idempotency key, so a test history must fit in one idempotency window.
 */
export class Model {
  readonly links = new Map<string, ModelLink>();
  /** The expired links that were collected with their fields, and the revisions of their rows. */
  readonly kept = new Map<string, number>();
  readonly keys = new Map<string, ModelKey>();
  readonly #results = new Map<string, { readonly fingerprint: string; readonly result: CommandResult }>();
  level = firstLevel;
  revision = 0;
  timeMs = 0;

  apply(command: HistoryCommand, timeMs: number): CommandResult {
    this.timeMs = Math.max(this.timeMs, timeMs);
    if (command.type === 'collectExpired') {
      const link = this.links.get(command.code);
      const due = typeof link === 'object' && this.link(command.code) === 'expired' && !this.kept.has(command.code);
      if (!due || link.revision !== command.revision || link.expiresAtMs !== command.expiresAtMs) {
        return { kind: 'nothing' };
      }
      this.revision += 1;
      if (this.level >= expiredLinkLevel) this.kept.set(command.code, this.revision);
      else this.links.set(command.code, 'expired');
      return { kind: 'collected' };
    }
    const name = toHex(command.dedup.key);
    const fingerprint = toHex(command.dedup.fingerprint);
    const response = this.#results.get(name);
    if (response !== undefined) {
      return response.fingerprint === fingerprint ? response.result : { kind: 'idempotencyMismatch' };
    }
    const result = this.#mutate(command);
    if (result.kind !== 'redraw') this.#results.set(name, { fingerprint, result });
    return result;
  }

  /** Returns what a read of `code` would see at the model's current time: the link, or the reason for its removal. */
  link(code: string): ModelLink | undefined {
    const link = this.links.get(code);
    const over = typeof link === 'object' && link.expiresAtMs !== undefined && link.expiresAtMs <= this.timeMs;
    return over ? 'expired' : link;
  }

  #mutate(command: Mutation): CommandResult {
    switch (command.type) {
      case 'createLink':
        return this.#create(command);
      case 'createLinks':
        return this.#createTogether(command);
      case 'updateLink':
      case 'deleteLink':
        return this.#change(command);
      case 'kvPut':
      case 'kvDelete':
        return this.#single(
          toHex(command.key),
          command.ifRevision,
          command.type === 'kvPut' ? command.value : undefined,
        );
      case 'kvWrites':
        return {
          kind: 'kvWrites',
          outcomes: command.operations.map(({ key, value, ifRevision }) => {
            const result = this.#single(toHex(key), ifRevision, value);
            return result.kind === 'kv'
              ? { verdict: 'done', existed: result.existed, revision: result.revision }
              : { verdict: 'refused', existed: result.actual > 0, revision: result.actual };
          }),
        };
      case 'kvBatch': {
        const failed = command.operations.findIndex(({ key, ifRevision }) => !this.#holds(toHex(key), ifRevision));
        const actual = this.keys.get(toHex(command.operations[failed]?.key ?? new Uint8Array(0)))?.revision ?? 0;
        if (failed >= 0) return { kind: 'kvBatchMismatch', operation: failed, actual };
        const changes = command.operations.some(({ key, value }) => value !== undefined || this.keys.has(toHex(key)));
        if (changes) this.revision += 1;
        for (const { key, value } of command.operations) this.#set(toHex(key), value);
        return { kind: 'kvBatch', revision: this.revision };
      }
    }
  }

  #create(command: CreateLink): CommandResult {
    const code = command.code ?? '';
    const existing = this.link(code);
    const dead = typeof existing === 'string';
    if (existing !== undefined && !(dead && command.reuseDeadCodes)) {
      return command.generated ? { kind: 'redraw' } : { kind: 'taken', dead };
    }
    return { kind: 'link', link: this.#put(code, command) };
  }

  #createTogether({ codes = new Uint8Array(0), codeLength, count, rows, linkDedups }: CreateLinks): CommandResult {
    const notCreated: LinkNotCreated[] = [];
    const firstRevision = this.revision + 1;
    const links = new NewLinkReader(rows);
    for (let row = 0; row < count; row++) {
      const { url, creatorId, expiresAtMs } = links.next();
      const code = fromUtf8(codes.subarray(row * codeLength, (row + 1) * codeLength));
      const dedup = linkDedups?.[row];
      if (dedup !== undefined && this.#results.has(toHex(dedup.key))) {
        notCreated.push({ row, reason: 'keyUsed' });
      } else if (code.startsWith('\0')) {
        notCreated.push({ row, reason: 'exhausted' });
      } else if (this.link(code) !== undefined) {
        notCreated.push({ row, reason: 'redraw' });
      } else {
        const link = this.#put(code, { url: fromUtf8(url), creatorId: fromUtf8(creatorId), expiresAtMs });
        const result = { kind: 'link', link } as const;
        if (dedup !== undefined) this.#results.set(toHex(dedup.key), { fingerprint: toHex(dedup.fingerprint), result });
      }
    }
    return {
      kind: 'linksCreated',
      created: { codes, codeLength, createdAtMs: this.timeMs, firstRevision, notCreated },
    };
  }

  #put(code: string, { url, creatorId, expiresAtMs }: NewLinkFields): Link {
    this.revision += 1;
    const { revision, timeMs } = this;
    const times = { createdAtMs: timeMs, updatedAtMs: timeMs, expiresAtMs };
    const link: Link = { code, url, creatorId, ...times, disabled: false, createRevision: revision, revision };
    this.links.set(code, link);
    this.kept.delete(code);
    return link;
  }

  #change(command: UpdateLink | DeleteLink): CommandResult {
    const { code, ifRevision } = command;
    const link = this.level >= expiredLinkLevel ? this.links.get(code) : this.link(code);
    if (link === undefined) return { kind: 'notFound' };
    if (typeof link === 'string') return { kind: 'gone', reason: link };
    if (ifRevision !== undefined && ![link.revision, this.kept.get(code)].includes(ifRevision))
      return { kind: 'revisionMismatch', actual: link.revision };
    const wasCollected = this.kept.delete(code) || (command.cold?.prior !== undefined && this.link(code) === 'expired');
    this.revision += 1;
    if (command.type === 'deleteLink') {
      this.links.set(code, 'deleted');
      return { kind: 'deleted', revision: this.revision };
    }
    const result = this.#update(link, command);
    if (wasCollected && this.link(code) === 'expired') this.kept.set(code, this.revision);
    return result;
  }

  #update(before: Link, { code, url, expiresAtMs, disabled }: UpdateLink): CommandResult {
    const link: Link = {
      ...before,
      url: url ?? before.url,
      expiresAtMs: expiresAtMs === null ? undefined : (expiresAtMs ?? before.expiresAtMs),
      disabled: disabled ?? before.disabled,
      updatedAtMs: this.timeMs,
      revision: this.revision,
    };
    this.links.set(code, link);
    return { kind: 'link', link };
  }

  #single(
    key: string,
    ifRevision: number | undefined,
    value: Uint8Array | undefined,
  ): Extract<CommandResult, { readonly kind: 'kv' | 'revisionMismatch' }> {
    const before = this.keys.get(key);
    if (!this.#holds(key, ifRevision)) return { kind: 'revisionMismatch', actual: before?.revision ?? 0 };
    if (value !== undefined || before !== undefined) this.revision += 1;
    this.#set(key, value);
    return { kind: 'kv', revision: this.revision, existed: before !== undefined };
  }

  #holds(key: string, ifRevision: number | undefined): boolean {
    return ifRevision === undefined || ifRevision === (this.keys.get(key)?.revision ?? 0);
  }

  #set(key: string, value: Uint8Array | undefined): void {
    const before = this.keys.get(key);
    if (value === undefined) {
      this.keys.delete(key);
      return;
    }
    const createRevision = before?.createRevision ?? this.revision;
    const version = (before?.version ?? 0) + 1;
    this.keys.set(key, { value: toHex(value), createRevision, revision: this.revision, version });
  }
}
