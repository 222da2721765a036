// SPDX-License-Identifier: Apache-2.0
// Decides whether a token or a client certificate permits a request to the APIs.
import { createHash } from 'node:crypto';
import { scopes } from '@shortlink/api/permissions.ts';
import type { Permission, Scope } from '@shortlink/api/permissions.ts';
import { limits } from '@shortlink/common/limits.ts';
import type { Caller } from '../../services/shared/dependencies.ts';
import { callerOf } from './authorization.ts';
import type { Credentials, TokenEntry } from './credentials.ts';
import { parseGrants } from './grants.ts';
import { holderOfAll, newHolders } from './principals.ts';
import type { Principal, SignedTokens } from './principals.ts';

export type AuthResult =
  | { readonly kind: 'granted'; readonly actor: Caller }
  /** `hasEnded`: the token was good, and a new one mends it. */
  | { readonly kind: 'unauthenticated'; readonly hasEnded?: true }
  | { readonly kind: 'forbidden' };

export interface Authenticator {
  /** False: every request is allowed, so the listeners must be bound to the loopback. */
  readonly isConfigured: boolean;
  authenticate(credentials: Credentials, wanted: Scope): AuthResult;
  /** Decides whether the client may do all of this. */
  authorize(credentials: Credentials, wanted: readonly Permission[]): AuthResult;
  /** Undefined: the credentials do not count. */
  principalOf(credentials: Credentials): Principal | undefined;
}

const maxTokens = 1000;
const idBytes = 16;

/** How often somebody looks whether a right still counts that goes on. With the second that a changed file may take, it ends within 5 s. */
export const recheckMs = 2000;
/** Every client where no authentication is configured. */
export const anonymousCaller: Caller = { name: 'anonymous' };

/**
 * Reads a tokens file: one `scope sha256hex name` a line, and with the scope `limited` also `| grants`. `#` starts a comment.
 * @throws Error that names the line, never its content.
 */
export function parseTokens(text: string): readonly TokenEntry[] {
  const entries: TokenEntry[] = [];
  for (const [i, line] of text.split(/\r?\n/).entries()) {
    const content = line.replace(/#.*$/, '').trim();
    if (content === '') continue;
    const entry = parseLine(content);
    if (entry === undefined)
      throw new Error(
        `tokens file: line ${i + 1} is not "api|admin sha256hex name" or "limited sha256hex name | watch code=hello, read stream=news.*"`,
      );
    entries.push(entry);
  }
  if (entries.length > maxTokens) throw new Error(`tokens file: more than ${maxTokens} tokens`);
  return entries;
}

function parseLine(line: string): TokenEntry | undefined {
  const [, scope = '', hex = '', rest = ''] =
    /^(api|admin|limited|live)\s+([0-9a-fA-F]{64})\s+(\S.*)$/.exec(line) ?? [];
  const hash = Buffer.from(hex, 'hex');
  if (isScope(scope)) return { scope, hash, ...namesOfLine(rest) };
  // `live` is an older word for `limited`.
  const [, name, text = ''] = /^([^|]*[^|\s])\s*\|(.*)$/.exec(rest) ?? [];
  const grants = parseGrants(text);
  return name === undefined || grants === undefined
    ? undefined
    : { scope: 'limited', hash, ...namesOfLine(name), grants };
}

export function namesOfLine(name: string): Pick<TokenEntry, 'name' | 'id'> {
  const hash = createHash('sha256').update(name).digest().subarray(0, idBytes);
  return { name: shortened(name), id: `line:${hash.toString('base64url')}` };
}

/** Cuts off what the log does not keep of a name. */
function shortened(name: string): string {
  const bytes = new Uint8Array(limits.tokenNameMaxBytes);
  return name.slice(0, new TextEncoder().encodeInto(name, bytes).read);
}

/**
 * Reads a file that holds one token of scope admin, such as a key of a mounted Secret.
 * @throws Error that says what is wrong, never with the content.
 */
export function parseAdminToken(text: string): TokenEntry {
  const token = text.trim();
  if (!/^[\x21-\x7e]{1,512}$/.test(token))
    throw new Error('the file of the admin token does not hold one token of 1 to 512 visible ASCII characters');
  return { scope: 'admin', hash: createHash('sha256').update(token).digest(), name: 'admin token', id: 'admin-token' };
}

function isScope(text: string | undefined): text is Scope {
  return scopes.some((scope) => scope === text);
}

/**
 * `tokens` returns the tokens that are valid now; undefined: no tokens are configured. An empty list refuses every token. Without `signed`,
 * no signed token counts.
 */
export function newAuthenticator(
  tokens: (() => readonly TokenEntry[]) | undefined,
  acceptsCertificates = false,
  signed?: SignedTokens,
): Authenticator {
  if (tokens === undefined && !acceptsCertificates) {
    const anonymous = { kind: 'granted', actor: anonymousCaller } as const;
    const holder = holderOfAll({ name: anonymousCaller.name, id: 'anonymous' });
    return {
      isConfigured: false,
      authenticate: () => anonymous,
      authorize: () => anonymous,
      principalOf: () => holder,
    };
  }
  const principalOf = newHolders({ tokens: tokens ?? (() => []), acceptsCertificates, signed });
  const decide = (credentials: Credentials, isEnough: (holder: Principal) => boolean): AuthResult => {
    const holder = principalOf(credentials);
    if (holder === undefined) return { kind: 'unauthenticated' };
    if (holder.hasEnded) return { kind: 'unauthenticated', hasEnded: true };
    return isEnough(holder) ? { kind: 'granted', actor: callerOf(holder) } : { kind: 'forbidden' };
  };
  return {
    isConfigured: true,
    authenticate: (credentials, wanted) =>
      decide(credentials, ({ scope }) => scope === 'admin' || (scope === 'api' && wanted === 'api')),
    authorize: (credentials, wanted) => decide(credentials, ({ may }) => wanted.every(may)),
    principalOf: (credentials) => {
      const holder = principalOf(credentials);
      return holder?.hasEnded === true ? undefined : holder;
    },
  };
}
