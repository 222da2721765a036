// SPDX-License-Identifier: Apache-2.0
// Puts an administrative request into words. The audit log stores its HTTP method and path, or its gRPC method.
import type { Api } from '@shortlink/client';
import { routes } from '@shortlink/client/api-routes.gen.ts';
import { percentDecoded } from '@shortlink/client/codes.ts';
import { userPrefix } from '@shortlink/client/user-ids.gen.ts';
import { capitalize } from '../text/format.ts';

/** By operation or gRPC method. Each starts with a regular verb, and may end with a path parameter or a detail. */
const phrases: Readonly<Record<string, string>> = {
  purgeLink: 'purge a link',
  blockLink: 'block a link',
  unblockLink: 'unblock a link',
  putBan: 'add a ban on {value}',
  deleteBan: 'lift the ban on {value}',
  blockMatchingLinks: 'block the links of {target}',
  putDomain: 'save the domain {domain}',
  updateDomainSite: 'customize the domain {domain}',
  renameDomain: 'rename the domain {domain}',
  releaseHost: 'release the host {host}',
  deleteDomain: 'remove the domain {domain}',
  syncDomains: 'synchronize the domain {target}',
  setUtmPreset: 'save the preset {name}',
  deleteUtmPreset: 'delete the preset {name}',
  setQrDesign: 'share a QR code design',
  importClicks: 'import clicks',
  createSharedReport: 'share a report',
  updateSharedReport: 'change a shared report',
  revokeSharedReport: 'revoke a shared report',
  putCache: 'save the cache {cache}',
  deleteCache: 'delete the cache {cache}',
  denyToken: 'revoke a signed token',
  setTeam: 'save the team {name}',
  deleteTeam: 'delete the team {name}',
  createApiKey: 'create the API key {name}',
  updateApiKey: 'change the API key {name}',
  revokeApiKey: 'revoke the API key {name}',
  createKey: 'create the managed key {name}',
  updateKey: 'change the managed key {name}',
  revokeKey: 'revoke the managed key {name}',
  inviteUser: 'invite the person {user}',
  createInvitation: 'create an invitation for {user}',
  addDevice: 'create a sign-in URL for a device',
  revokeSession: 'revoke a session',
  revokeSessions: 'sign out on all devices',
  revokeUserSessions: 'revoke all sessions of {user}',
  updateUser: 'change the account of {user}',
  mergeUser: 'merge another person into {user}',
  deleteUser: 'delete the account of {name}',
  createPersonalKey: 'create the personal key {name}',
  revokePersonalKey: 'revoke the personal key {name}',
  createWebhook: 'create the webhook for {receiver}',
  updateWebhook: 'change the webhook for {receiver}',
  rotateWebhookSecret: 'rotate the secret of the webhook for {receiver}',
  deleteWebhook: 'delete the webhook for {receiver}',
  testWebhook: 'test the webhook for {receiver}',
  raiseLevel: 'raise the feature level',
  removeNode: 'start removing the node {id}',
  cancelRemoveNode: 'cancel the removal of the node {id}',
  transferLeadership: 'move the leader of the shard {id}',
  setRegions: 'change the regions',
  confirmClock: 'confirm the clock',
  correctClock: 'correct the cluster’s time',
  setShardHome: 'change the home region of the shard {id}',
  takeOperatorEpoch: 'register as the Kubernetes operator',
  holdNode: 'place a hold on the node {id}',
  releaseNode: 'release the hold on the node {id}',
  hastenNode: 'hasten the replacement of the node {id}',
  splitShard: 'start splitting the shard {id}',
  mergeShards: 'start merging the shard {id}',
  cancelResharding: 'cancel a split or merge',
  salvage: 'salvage a shard',
  upload: 'start an upload',
  uploadShard: 'start uploading the shard {id}',
  uploadShards: 'start uploading all shards',
  collectChunks: 'request a collection of unused chunks',
  scrubChunks: 'request a check of the chunks',
  createBackup: 'start a backup',
  verifyBackup: 'start verifying the backup {name}',
  deleteBackup: 'delete the backup {name}',
  keepHistory: 'keep the running history in the object store',
};

const patterns = Object.entries(routes).map(([operation, { method, path }]) => ({
  operation,
  pattern: new RegExp(`^${method} ${path.replaceAll(/\{(\w+)\}/g, '(?<$1>.+?)')}$`),
}));

const scimVerbs: Readonly<Record<string, string>> = { POST: 'add', DELETE: 'delete' };

type Request = Pick<Api.AuditEvent, 'subject' | 'outcome' | 'target' | 'details'>;

interface RequestText {
  readonly action: string;
  /** Completes the action. It is a user's own text, or `user:ID` if `isOwner` is set. */
  readonly object?: string;
  readonly isOwner?: boolean;
}

export function requestText({ subject, outcome, target, details = {} }: Request): RequestText {
  const { operation, parameters } = operationOf(subject);
  const phrase = variantOf(operation, details) ?? phrases[operation] ?? otherPhraseOf(subject);
  const [words = phrase, name = ''] = phrase.split(/ \{|\}/);
  const isOk = outcome === 'ok';
  const values: Readonly<Record<string, unknown>> = {
    ...details,
    // The path of a failed request has placeholders instead of its parameters.
    ...(isOk && parameters),
    target: target?.replace(/^\w+:/, ''),
    user: target ?? (isOk ? `${userPrefix}${parameters['id']}` : undefined),
  };
  const object = values[name];
  // A request that timed out or was abandoned may still have taken effect.
  const action = isOk ? capitalize(words.replace(/e? /, 'ed ')) : `Tried to ${words}`;
  if (typeof object !== 'string') return { action: action.replace(/ (?:on|of|for)$/, '') };
  return { action, object, isOwner: ['user', 'target', 'value'].includes(name) };
}

function operationOf(subject: string): { operation: string; parameters: Readonly<Record<string, string>> } {
  for (const { operation, pattern } of patterns) {
    const match = pattern.exec(subject);
    if (match === null) continue;
    const entries = Object.entries(match.groups ?? {}).map(([name, text]) => [name, percentDecoded(text)] as const);
    return { operation, parameters: Object.fromEntries(entries) };
  }
  const [, initial = '', rest = ''] = /^gRPC .*\/(\w)(\w*)$/.exec(subject) ?? [];
  return { operation: initial.toLowerCase() + rest, parameters: {} };
}

/** Covers the operations whose meaning depends on their body. */
function variantOf(
  operation: string,
  { disabled, blocked, dryRun, action }: Readonly<Record<string, unknown>>,
): string | undefined {
  if (operation === 'updateUser' && disabled !== undefined)
    return `${disabled === true ? 'disable' : 'enable'} the account of {user}`;
  if (operation === 'updateWebhook' && typeof action === 'string') return `${action} the webhook for {receiver}`;
  if (operation !== 'blockMatchingLinks') return undefined;
  if (dryRun === true) return 'count the links of {target}';
  if (blocked === undefined) return 'process the links that match a ban';
  return blocked === false ? 'unblock the links of {target}' : undefined;
}

/** Covers SCIM, the live port, and the operations of later releases. */
function otherPhraseOf(subject: string): string {
  const [, method = '', kind] = /^(\w+) \S*\/scim\/v2\/(Users|Groups)/.exec(subject) ?? [];
  if (kind !== undefined)
    return `${scimVerbs[method] ?? 'change'} the provisioned ${kind === 'Users' ? 'account {userName}' : 'group {displayName}'}`;
  return /^DELETE \S*\/tokens\//.test(subject) ? 'revoke a signed token' : 'request an administrative change';
}
