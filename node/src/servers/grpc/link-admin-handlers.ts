// SPDX-License-Identifier: Apache-2.0
import { create } from '@bufbuild/protobuf';
import { LinkAdminService, PurgeLinkResponseSchema, RecoverLinkResponseSchema } from '@shortlink/proto/links.ts';
import type { LinksService } from '../../services/links/links.ts';
import type { GrpcContext } from './call-context.ts';
import { linkMessage } from './link-message.ts';
import type { RawHandlers } from './raw-service.ts';
import { unary } from './unary.ts';
import { timestampOf } from './values.ts';

export function linkAdminHandlers(context: GrpcContext, links: LinksService): RawHandlers<typeof LinkAdminService> {
  return {
    purgeLink: unary(context, LinkAdminService.method.purgeLink, async ({ code }, deadlineMs, actor) => {
      const { objectStoreUntilMs, backupsUntilMs, otherCopies } = await links.purge(code, { deadlineMs, actor });
      actor.warnings?.push(...(await links.aliasWarnings(code, { deadlineMs, actor })));
      return create(PurgeLinkResponseSchema, {
        ...(objectStoreUntilMs === undefined ? {} : { objectStoreUntil: timestampOf(objectStoreUntilMs) }),
        ...(backupsUntilMs === undefined ? {} : { backupsUntil: timestampOf(backupsUntilMs) }),
        otherCopies: [...otherCopies],
      });
    }),
    recoverLink: unary(context, LinkAdminService.method.recoverLink, async ({ code, creatorId }, deadlineMs, actor) => {
      const link = await links.recover(code, { deadlineMs, actor, ifCreator: creatorId });
      return create(RecoverLinkResponseSchema, { link: linkMessage(link, context.shortUrls) });
    }),
  };
}
