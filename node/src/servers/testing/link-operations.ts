// SPDX-License-Identifier: Apache-2.0
// Lists every way to read or change a link through HTTP, gRPC and the live port. The permission tests use this list.
import { create, toJsonString } from '@bufbuild/protobuf';
import type { DescMethod, MessageInitShape } from '@bufbuild/protobuf';
import { Metadata, status } from '@grpc/grpc-js';
import type { Client, StatusObject } from '@grpc/grpc-js';
import { connect, ShortlinkError } from '@shortlink/client';
import type { Api } from '@shortlink/client';
import { teamHeader } from '@shortlink/common/people/team-names.ts';
import { ChangeService } from '@shortlink/proto/changes.ts';
import { LinkAdminService, LinksService } from '@shortlink/proto/links.ts';
import { WatchService } from '@shortlink/proto/watch.ts';
import { decodeMessage, encodeMessage } from '../grpc/raw-service.ts';
import { EventReader } from '../live/testing/event-reader.ts';

export interface Caller {
  readonly origin: string;
  readonly grpc: Client;
  readonly watchUrl: string;
  readonly token: string;
  readonly team: string | undefined;
}

/**
 * An active link that has been updated once and has its own code as its tag and external ID. Its creator also has a deleted link,
 * `CODE-gone`, in the trash.
 */
interface Target {
  readonly code: string;
  readonly creatorId: string;
  /** A shared report of the link. */
  readonly reportId: string;
}

export interface LinkOperation {
  /** The operation ID, the gRPC method or the live route. */
  readonly name: string;
  /**
   * The permission that the operation needs. `watchCode` is separate from `read`, because a watch of one code does not
   * filter by creator.
   */
  readonly needs: 'read' | 'watchCode' | 'create' | 'write' | 'transfer' | 'erase' | 'admin';
  /**
   * Resolves to true if the caller read or changed the link, and to false if access was denied. Rejects on any other
   * error.
   */
  readonly run: (caller: Caller, target: Target) => Promise<boolean>;
}

type Needs = LinkOperation['needs'];
const url = 'https://example.com/new';

function http(name: keyof Api.Methods, needs: Needs, call: (api: Api.Methods, target: Target) => Promise<unknown>) {
  const run = async ({ origin, token, team }: Caller, target: Target): Promise<boolean> => {
    try {
      const result = await call(connect({ nodes: [origin], token, team }).api, target);
      if (result === false) return false;
      return needs !== 'read' || result === true || JSON.stringify(result).includes(target.code);
    } catch (error) {
      if (error instanceof ShortlinkError && ['forbidden', 'not-found'].includes(error.kind)) return false;
      throw error;
    }
  };
  return { name, needs, run };
}

/**
 * Sends one message to a unary or streaming gRPC method. Resolves to the first response as JSON, or to the status code
 * if the call ends without a response.
 */
export async function callOnce<M extends DescMethod>(
  { grpc: client, token, team }: Caller,
  method: M,
  request: MessageInitShape<M['input']>,
): Promise<string | status> {
  const metadata = new Metadata();
  metadata.set('authorization', `Bearer ${token}`);
  if (team !== undefined) metadata.set(teamHeader, team);
  const call = client.makeBidiStreamRequest(
    `/${method.parent.typeName}/${method.name}`,
    () => encodeMessage(method.input, create(method.input, request)),
    (bytes) => toJsonString(method.output, decodeMessage(method.output, bytes)),
    metadata,
  );
  call.write(request);
  if (method.parent !== WatchService) call.end();
  const outcome = await new Promise<string | status>((resolve) => {
    call.on('data', resolve).on('error', ({ code }: Error & StatusObject) => resolve(code));
    call.on('end', () => resolve(status.OK));
  });
  call.cancel();
  return outcome;
}

function grpc<M extends DescMethod>(
  method: M,
  needs: Needs,
  request: (target: Target) => MessageInitShape<NoInfer<M>['input']>,
) {
  const run = async (caller: Caller, target: Target): Promise<boolean> => {
    const outcome = await callOnce(caller, method, request(target));
    if (outcome === status.PERMISSION_DENIED || outcome === status.NOT_FOUND) return false;
    if (typeof outcome === 'string' && /"kind":"(?:forbidden|notFound)"/.test(outcome)) return false;
    if (typeof outcome === 'string' && !outcome.includes('"error"')) return true;
    throw new Error(`${method.name} failed with ${outcome}`);
  };
  return { name: `${method.parent.name}.${method.name}`, needs, run };
}

function live(needs: Needs, parameter: keyof Target) {
  const run = async ({ watchUrl, token, team = '' }: Caller, target: Target): Promise<boolean> => {
    const headers = { authorization: `Bearer ${token}`, [teamHeader]: team };
    using reader = await EventReader.open(`${watchUrl}?${parameter}=${target[parameter]}`, headers);
    return reader.response.statusCode !== 403 && JSON.stringify(await reader.untilMark()).includes(target.code);
  };
  return { name: 'watch', needs, run };
}

async function getQrCode({ origin, token, team = '' }: Caller, { code }: Target): Promise<boolean> {
  const headers = { authorization: `Bearer ${token}`, [teamHeader]: team };
  const response = await fetch(`${origin}/api/v1/links:qr?code=${code}`, { headers });
  if (![200, 403, 404].includes(response.status)) throw new Error(await response.text());
  return (await response.text()).startsWith('<svg');
}

/** An import reports a denied row in its results, not as an error. */
function importUpdate(suffix: string, expected: Api.ImportResult['status']): LinkOperation {
  const run = async (caller: Caller, target: Target): Promise<boolean> => {
    let isChanged = false;
    await http('importLinks', 'write', async (api, { code }) => {
      const { results } = await api.importLinks({
        body: { links: [{ code: code + suffix, url }], onConflict: 'update', keepEdits: false },
      });
      isChanged = results[0]?.status === expected;
    }).run(caller, target);
    return isChanged;
  };
  return { name: 'importLinks', needs: 'write', run };
}

const fresh = ({ code, creatorId }: Target) => ({ url, code: `${code}-new`, creatorId });
const links = LinksService.method;
const { change } = ChangeService.method;

export const linkOperations: readonly LinkOperation[] = [
  http('getLink', 'read', async (api, { code }) => api.getLink({ code })),
  http('findLink', 'read', async (api, { code, creatorId }) => api.findLink({ externalId: code, creatorId })),
  http('explainUrl', 'read', async (api, { code }) => api.explainUrl({ url: `go.example.com/${code}` })),
  { name: 'getQrCode', needs: 'read', run: getQrCode },
  http('createLink', 'create', async (api, { creatorId }) => api.createLink({ body: { url, creatorId, reuse: true } })),
  http('listLinks', 'read', async (api, { creatorId }) => api.listLinks({ creatorId, limit: 1000 })),
  http('linkHistory', 'read', async (api, { code }) => api.linkHistory({ code })),
  http('listTrash', 'read', async (api) => api.listTrash({ limit: 1000 })),
  http('searchLinks', 'read', async (api, { code }) => api.searchLinks({ tag: [code] })),
  http('listTags', 'read', async (api) => api.listTags({ limit: 1000 })),
  http('listCreators', 'read', async (api, { creatorId }) =>
    (await api.listCreators({})).creators.some((one) => one.creatorId === creatorId),
  ),
  http('exportLinks', 'read', async (api) => api.exportLinks({})),
  http('exportClicks', 'read', async (api) => api.exportClicks({})),
  http('getClicks', 'read', async (api, { code }) => api.getClicks({ code }).then(() => true)),
  http('getClicks', 'read', async (api, { creatorId }) => api.getClicks({ creatorId }).then(() => true)),
  http('createSharedReport', 'write', async (api, { code }) => api.createSharedReport({ body: { code } })),
  http('createSharedReport', 'create', async (api, { code, creatorId }) =>
    api.createSharedReport({ body: { tag: code, creatorId } }),
  ),
  http('listSharedReports', 'read', async (api, { code }) => api.listSharedReports({ code })),
  http('listReportDomains', 'read', async (api, { creatorId }) =>
    api.listReportDomains({ creatorId }).then(({ domains }) => domains.length > 0),
  ),
  http('updateSharedReport', 'create', async (api, { reportId }) =>
    api.updateSharedReport({ id: reportId, body: { takeOver: true } }),
  ),
  http('revokeSharedReport', 'create', async (api, { reportId }) => api.revokeSharedReport({ id: reportId })),
  http('createLink', 'create', async (api, target) => api.createLink({ body: fresh(target) })),
  http('createLinks', 'create', async (api, target) => api.createLinks({ body: { links: [fresh(target)] } })),
  http('importLinks', 'create', async (api, target) => api.importLinks({ body: { links: [fresh(target)] } })),
  http('change', 'create', async (api, target) => api.change({ body: [{ createLink: fresh(target) }] })),
  http('updateLink', 'write', async (api, { code }) => api.updateLink({ code, body: { url } })),
  http('createLink', 'write', async (api, { code }) => api.createLink({ body: { url: `alias-of:${code}` } })),
  importUpdate('', 'updated'),
  importUpdate('-gone', 'restored'),
  http('deleteLink', 'write', async (api, { code }) => api.deleteLink({ code })),
  http('change', 'write', async (api, { code }) => api.change({ body: [{ updateLink: { code, url } }] })),
  http('change', 'write', async (api, { code }) => api.change({ body: [{ deleteLink: { code } }] })),
  http('restoreLink', 'write', async (api, { code }) => api.restoreLink({ body: { code } })),
  http('listAttention', 'read', async (api) => api.listAttention({ view: 'all', limit: 200 })),
  http('reportLinkChecks', 'write', async (api, { code }) => {
    const { skipped } = await api.reportLinkChecks({ body: { links: [{ code, deadUrls: [url] }] } });
    return skipped === 0;
  }),
  http('getLinkActivity', 'read', async (api, { code }) => api.getLinkActivity({ code }).then(() => true)),
  http('dismissAttention', 'write', async (api, { code }) =>
    api.dismissAttention({ body: { kind: 'expiring', code } }),
  ),
  http('resetClicks', 'write', async (api, { code }) => api.resetClicks({ body: { code } })),
  http('transferLink', 'transfer', async (api, { code, creatorId }) =>
    api.transferLink({ body: { code, creatorId: creatorId === 'ann' ? 'team:ops' : 'ann' } }),
  ),
  http('purgeLink', 'admin', async (api, { code }) => api.purgeLink({ body: { code } })),
  http('purgeLinks', 'erase', async (api, { code, creatorId }) => api.purgeLinks({ body: { tag: code, creatorId } })),
  http('blockLink', 'admin', async (api, { code }) => api.blockLink({ body: { code } })),
  http('unblockLink', 'admin', async (api, { code }) => api.unblockLink({ body: { code } })),
  grpc(links.getLink, 'read', ({ code }) => ({ code })),
  grpc(links.findLink, 'read', ({ code, creatorId }) => ({ externalId: code, creatorId })),
  grpc(links.listLinks, 'read', ({ creatorId }) => ({ creatorId })),
  grpc(links.read, 'read', ({ code }) => ({ read: { case: 'get' as const, value: { code } } })),
  grpc(links.read, 'read', ({ creatorId }) => ({ read: { case: 'list' as const, value: { creatorId } } })),
  grpc(links.createLink, 'create', (target) => ({ link: fresh(target) })),
  grpc(links.batchCreateLinks, 'create', (target) => ({ links: [fresh(target)] })),
  grpc(links.mutate, 'create', (target) => ({ mutation: { case: 'create' as const, value: { link: fresh(target) } } })),
  grpc(links.updateLink, 'write', ({ code }) => ({ code, url })),
  grpc(links.deleteLink, 'write', ({ code }) => ({ code })),
  grpc(links.mutate, 'write', ({ code }) => ({ mutation: { case: 'update' as const, value: { code, url } } })),
  grpc(links.mutate, 'write', ({ code }) => ({ mutation: { case: 'delete' as const, value: { code } } })),
  grpc(change, 'write', ({ code }) => ({ parts: [{ part: { case: 'updateLink' as const, value: { code, url } } }] })),
  grpc(LinkAdminService.method.purgeLink, 'admin', ({ code }) => ({ code })),
  grpc(LinkAdminService.method.recoverLink, 'admin', ({ code, creatorId }) => ({ code: `${code}-gone`, creatorId })),
  grpc(WatchService.method.watch, 'read', ({ creatorId }) => ({
    watchId: 1n,
    request: { case: 'add' as const, value: { creators: [creatorId] } },
  })),
  grpc(WatchService.method.watch, 'watchCode', ({ code }) => ({
    watchId: 1n,
    request: { case: 'add' as const, value: { codes: [code] } },
  })),
  live('read', 'creatorId'),
  live('watchCode', 'code'),
];
