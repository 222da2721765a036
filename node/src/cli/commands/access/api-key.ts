// SPDX-License-Identifier: Apache-2.0
// Manages API keys (`shortlink api-key …`) and shows the caller's identity (`shortlink whoami`).
import type { ApiKey, PersonalKey } from '@shortlink/client/api.gen.ts';
import { allPages } from '@shortlink/client/pages.ts';
import { command } from '@shortlink/common/cli/command.ts';
import { CliError } from '@shortlink/common/cli/exit-codes.ts';
import type { Io } from '@shortlink/common/cli/io.ts';
import { renderPairs, renderTable } from '@shortlink/common/cli/table.ts';
import { limits } from '@shortlink/common/limits.ts';
import { roles, rolesHelp } from '@shortlink/common/people/roles.ts';
import { signedTokenLimits } from '@shortlink/common/people/token-id.ts';
import { clientOf } from '../../client/api-client.ts';
import type { Api } from '../../client/api-client.ts';
import { apiOf, clientFlags } from '../../client/client-flags.ts';
import { expiryFlags, expiryOf } from '../../client/expiry-flags.ts';
import { cells } from '../../output/cells.ts';
import { ownerNames } from '../../output/owner-names.ts';
import { printResult } from '../../output/print-result.ts';
import { printWarnings } from '../../output/print-warnings.ts';

const idArgument = { name: 'id', help: 'key ID, as shown by api-key list' } as const;

const rateFlag = {
  kind: 'int',
  min: 0,
  max: limits.requestsPerMinuteMax,
  help: 'Rate limit on each node. 0 means no limit.',
} as const;

const personalFlag = {
  kind: 'bool',
  default: false,
  help: 'Your own personal keys, which need no admin role.',
} as const;

const applicationFlag = {
  kind: 'bool',
  default: false,
  help: 'The key permanently belongs to no person, even if its creator ID is an email address.',
} as const;

export const apiKeyCreate = command({
  path: ['api-key', 'create'],
  summary: 'Create an API key and print its token once',
  details: [
    'Only a browser session can create a personal key, so --personal prints the console page that confirms it. That page shows the command to paste.',
  ],
  args: [{ name: 'name', help: 'the person or program that will use the key' }],
  flags: {
    role: { kind: 'string', unit: 'ROLE', help: rolesHelp },
    personal: { ...personalFlag, help: 'Create a key that acts as you, with your current role.' },
    team: { kind: 'string', unit: 'NAME', help: 'With --personal: the key acts for this team while you are a member.' },
    grants: {
      kind: 'list',
      default: [],
      maxItems: signedTokenLimits.maxGrants,
      unit: 'GRANT,GRANT',
      help: 'Individual grants instead of a role, such as "read stream=news.*".',
    },
    'creator-id': {
      kind: 'string',
      verbatim: true,
      help: 'Creator of the links made with this key. Defaults to NAME. An email address makes it that person’s key.',
    },
    'requests-per-minute': { ...rateFlag, default: 0 },
    application: applicationFlag,
    ...expiryFlags,
    ...clientFlags,
  },
  run: async ({ flags, args, io }) => {
    if (flags.personal) {
      if (flags.application) throw new CliError('usage', 'specify either --personal or --application');
      if ((flags.role ?? flags['creator-id'] ?? flags.grants[0]) !== undefined || flags['requests-per-minute'] > 0)
        throw new CliError(
          'usage',
          'a personal key acts as you; omit --role, --grants, --creator-id and --requests-per-minute',
        );
      const url = await personalKeyPage(apiOf({ ...flags, team: undefined }), {
        name: args.name,
        team: flags.team,
        expiresAt: expiryOf(flags),
      });
      printResult(io, flags.output, { url }, () => `Open this page to confirm the key:\n${url}`);
      return;
    }
    if (flags.team !== undefined)
      throw new CliError('usage', `--team requires --personal; for a service key, use --creator-id team:${flags.team}`);
    const role = roles.find((one) => one === flags.role);
    const grants = flags.grants.length === 0 ? undefined : flags.grants;
    if (role !== flags.role || (role === undefined) === (grants === undefined))
      throw new CliError('usage', `specify either --role (${roles.join(', ')}) or --grants`);
    const body = { name: args.name, role, grants, creatorId: flags['creator-id'], expiresAt: expiryOf(flags) };
    const requestsPerMinute = flags['requests-per-minute'] || undefined;
    const key = await clientOf(apiOf(flags)).createApiKey({
      body: { ...body, requestsPerMinute, application: flags.application || undefined },
    });
    printWarnings(io, key);
    printResult(io, flags.output, key, () => `${keyText(key)}\n\nCopy the token now. It cannot be shown again.`);
  },
});

export const apiKeyList = command({
  path: ['api-key', 'list'],
  summary: 'List API keys',
  args: [],
  flags: { personal: personalFlag, ...clientFlags },
  run: async ({ flags, io }) => {
    const client = clientOf(apiOf(flags));
    const keys: readonly (ApiKey | PersonalKey)[] = flags.personal
      ? (await client.listPersonalKeys()).personalKeys
      : (await allPages(async (cursor) => client.listApiKeys({ cursor, limit: 1000 }))).flatMap((page) => page.apiKeys);
    const apiKeys = keys.toSorted((a, b) => a.createdAt.localeCompare(b.createdAt));
    const roleOf = (key: ApiKey | PersonalKey): string =>
      'role' in key && key.userId === undefined ? key.role : 'personal';
    const nameOf = await ownerNames(
      client,
      apiKeys.map((key) => key.creatorId),
    );
    printResult(io, flags.output, { apiKeys }, () =>
      renderTable(
        ['id', 'name', 'role', 'creator', 'status', 'expires', 'last used'],
        apiKeys.map((key) =>
          cells(key.id, key.name, roleOf(key), nameOf(key.creatorId), key.status, key.expiresAt, key.lastUsedAt),
        ),
      ),
    );
    const warnings = apiKeys.flatMap(({ id, name, suspension }) =>
      suspension === undefined ? [] : `the key ${name} (${id}) is suspended: ${suspension}`,
    );
    printWarnings(io, { warnings });
  },
});

export const apiKeyExpire = command({
  path: ['api-key', 'expire'],
  summary: 'Expire an API key now, or change when it expires',
  details: ['Without flags, the key expires immediately. Unlike revocation, this can be undone with a later expiry.'],
  args: [idArgument],
  flags: { ...expiryFlags, 'no-expiry': { kind: 'bool', default: false, help: 'Remove the expiry.' }, ...clientFlags },
  run: async ({ flags, args, io }) => {
    const at = expiryOf(flags);
    if (flags['no-expiry'] && at !== undefined)
      throw new CliError('usage', '--no-expiry cannot be combined with --expires-at or --expires-in');
    // The node replaces a past time with its own current time, so this machine's clock does not matter.
    const expiresAt = flags['no-expiry'] ? null : (at ?? new Date(0).toISOString());
    const key = await clientOf(apiOf(flags)).updateApiKey({ id: idOf(args), body: { expiresAt } });
    warnIfManaged(io, key, 'replace a key that has an expiry; delete the ShortLinkAPIKey to revoke access');
    printResult(io, flags.output, key, () => keyText(key));
  },
});

export const apiKeyLimit = command({
  path: ['api-key', 'limit'],
  summary: 'Set or remove the rate limit of an API key',
  args: [idArgument],
  flags: { 'requests-per-minute': { ...rateFlag, required: true }, ...clientFlags },
  run: async ({ flags, args, io }) => {
    const body = { requestsPerMinute: flags['requests-per-minute'] || null };
    const key = await clientOf(apiOf(flags)).updateApiKey({ id: idOf(args), body });
    printResult(io, flags.output, key, () => keyText(key));
  },
});

export const apiKeyDetach = command({
  path: ['api-key', 'detach'],
  summary: 'Permanently make a person’s or a suspended API key the key of an application',
  details: [
    'The key keeps its token, and has its own role again. If its creator ID is a person’s, it gets the creator ID key:ID, and the links stay with the person.',
  ],
  args: [idArgument],
  flags: clientFlags,
  run: async ({ flags, args, io }) => {
    const key = await clientOf(apiOf(flags)).updateApiKey({ id: idOf(args), body: { application: true } });
    printResult(
      io,
      flags.output,
      key,
      () => `the key ${key.name} (${key.id}) now belongs to an application, with the creator ID ${key.creatorId}`,
    );
  },
});

export const apiKeyTakeOver = command({
  path: ['api-key', 'take-over'],
  summary: 'Become the creator of an API key, so that user list no longer warns of it',
  details: ['The key keeps its token, which its former creator may still know.'],
  args: [idArgument],
  flags: clientFlags,
  run: async ({ flags, args, io }) => {
    const key = await clientOf(apiOf(flags)).updateApiKey({ id: idOf(args), body: { takeOver: true } });
    printResult(io, flags.output, key, () => `took over the key ${key.name} (${key.id})`);
  },
});

export const apiKeyRevoke = command({
  path: ['api-key', 'revoke'],
  summary: 'Permanently revoke an API key, with its sessions and signed tokens',
  args: [idArgument],
  flags: { personal: personalFlag, ...clientFlags },
  run: async ({ flags, args, io }) => {
    const [id, client] = [idOf(args), clientOf(apiOf(flags))];
    // A key cannot read itself after it is revoked.
    const key = flags.personal ? undefined : await client.getApiKey({ id });
    await (flags.personal ? client.revokePersonalKey({ id }) : client.revokeApiKey({ id }));
    warnIfManaged(io, key, 'issue a new key; delete the ShortLinkAPIKey to revoke access');
    printResult(io, flags.output, { id }, () => `revoked ${id}`);
  },
});

export const whoamiCommand = command({
  path: ['whoami'],
  summary: 'Show the name and role of your token',
  args: [],
  flags: clientFlags,
  run: async ({ flags, io }) => {
    const session = await clientOf(apiOf(flags)).getSession();
    printResult(io, flags.output, session, () =>
      renderPairs({ ...session, authentication: session.authentication ? 'enabled' : 'disabled' }),
    );
  },
});

/**
 * Returns the key ID. The argument may also be a whole token, for example a leaked token. Only the ID is extracted from
 * a token, so that the secret is never sent in a URL.
 * @throws CliError
 */
function idOf(args: { readonly id: string }): string {
  const id = /^(?:slk_)?([0-9a-f]{16})(?:_\w+)?$/.exec(args.id.trim())?.[1];
  if (id === undefined) throw new CliError('usage', 'ID must be 16 hexadecimal digits; see shortlink api-key list');
  return id;
}

/** Returns the console's form for a new personal key, filled with these fields. @throws CliError */
async function personalKeyPage(api: Api, fields: Readonly<Record<string, string | undefined>>): Promise<string> {
  const { oidc, invitations } = await clientOf(api).getSignInMethods();
  if (oidc === undefined && invitations === undefined)
    throw new CliError(
      'failed',
      'personal keys require single sign-on or invitations; ask an administrator for an API key',
    );
  const query = new URLSearchParams();
  for (const [name, value] of Object.entries(fields)) if (value !== undefined) query.set(name, value);
  const consoleUrl = (oidc ?? invitations)?.consoleUrl ?? `${api.endpoints[0]?.replace(/\/+$/, '')}/console/`;
  return `${consoleUrl}#/personal-keys?${query.toString()}`;
}

function warnIfManaged(io: Io, key: ApiKey | undefined, effect: string): void {
  if (key?.managed === true)
    io.err(`shortlink: warning: ${key.name} is managed by Kubernetes, so the operator will ${effect}`);
}

function keyText(key: ApiKey): string {
  return renderPairs({ ...key, grants: key.grants?.join(', ') });
}
