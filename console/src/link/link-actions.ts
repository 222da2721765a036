// SPDX-License-Identifier: Apache-2.0
// Changes one or more links, reports the outcome, and offers to undo it. Every write is conditional on a revision.
import type { Api } from '@shortlink/client';
import { isAliasUrl } from '@shortlink/client/link-aliases.gen.ts';
import { addAlias } from '@shortlink/client/link-aliases.ts';
import { ifUnchanged } from '../jobs/later-changes.ts';
import { runSteps, undoAction } from '../jobs/run-steps.ts';
import type { Step, StepOptions } from '../jobs/run-steps.ts';
import { appliedUpdate, nextVersion } from '../jobs/unknown-outcomes.ts';
import { api, hasStatus, warningApi } from '../state/api.ts';
import { departedLink } from '../state/departed-link.ts';
import { nodeSettings } from '../state/node-settings.ts';
import { errorText } from '../text/error-text.ts';
import { plural } from '../text/format.ts';
import { linkName } from '../text/link-name.ts';
import { showToast } from '../ui/toasts.ts';
import { lastRemoval } from './link-state.ts';
import { warningsOf } from './variants.ts';

/** `unusedSince` is set if a list showed the link as unused. */
export type ShownLink = Api.Link & { readonly unusedSince?: string | undefined };

/** Makes a write fail unless the link is still what the user saw. */
function asShown({ code, revision, unusedSince }: ShownLink) {
  return { code, ifRevision: revision, ifUnusedSince: unusedSince };
}

/** An alias can be restored only after its target, and is deleted before it. */
function restorePhase({ url }: Api.Link): number {
  return isAliasUrl(url) ? 1 : 0;
}

export async function deleteLinks(links: readonly ShownLink[]): Promise<void> {
  if (
    nodeSettings.historyDays === 0 &&
    !confirm(
      `Delete ${plural(links.length, 'link')} permanently? Link history is unavailable, and deleted codes stay reserved.`,
    )
  )
    return;
  await runSteps(
    'Deleted',
    links.map((link) => ({
      code: link.code,
      phase: -restorePhase(link),
      run: async (warn) => {
        await warningApi(warn).deleteLink(asShown(link));
        departedLink.set(link.code);
        return revertStep(link);
      },
      findRevert: async () => ((await nextVersion(link))?.action === 'deleted' ? revertStep(link) : undefined),
    })),
  );
}

export function hasExpired({ expiresAt }: Pick<Api.Link, 'expiresAt'>): boolean {
  return expiresAt !== null && Date.parse(expiresAt) <= Date.now();
}

/** A restore drops an expiry that has passed. Such links get `expiresAt` instead. */
export async function undeleteLinks(links: readonly Api.Link[], expiresAt: string | null): Promise<void> {
  const steps = links.map((link) => undeleteStep(link, expiresAt));
  await runSteps('Restored', steps, { undoVerb: 'Deleted' });
}

function undeleteStep(link: Api.Link, expiresAt: string | null): Step {
  const { code, revision, expiresAt: before } = link;
  return {
    code,
    phase: restorePhase(link),
    run: async () => {
      const restored = await api.restoreLink({ body: { code, ifRevision: 0 } });
      if (before === null || restored.expiresAt !== null) return deleteStep(restored);
      if (expiresAt !== null) await withNewExpiry(restored, expiresAt);
      return impossibleStep(code, 'it was restored with another expiry; delete it from the list');
    },
    findRevert: async () => {
      const { versions } = await api.linkHistory({ code });
      const restore = versions.findLast((version) => version.revision > revision && version.action === 'restored');
      // Deleting a link that had expired would not undo its restore.
      if (restore !== undefined && restore.link.expiresAt !== before)
        throw new Error('it was restored without an expiry; open the link and set one');
      return restore && deleteStep(restore.link);
    },
  };
}

export async function updateLinks(
  verb: string,
  links: readonly ShownLink[],
  change: (link: Api.Link) => Pick<Api.LinkChanges, 'tags' | 'disabled'>,
  options?: StepOptions,
): Promise<void> {
  await runSteps(
    verb,
    links.map((link) => ({
      code: link.code,
      run: async (warn) => {
        const body = change(link);
        const changed = await api.updateLink({ ...asShown(link), body });
        if (body.disabled === true) for (const warning of warningsOf(changed)) warn?.(warning);
        return hasExpired(link) ? revertExpiredStep(link, changed) : revertStep(link, changed);
      },
      findRevert: async () => {
        const changed = await appliedUpdate(link, change(link));
        return changed && (hasExpired(link) ? revertExpiredStep(link, changed) : revertStep(link, changed));
      },
    })),
    options,
  );
}

export async function setDisabled(links: readonly Api.Link[], disabled: boolean): Promise<void> {
  await updateLinks(disabled ? 'Disabled' : 'Enabled', links, () => ({ disabled }));
}

export async function unblockLinks(links: readonly Api.Link[]): Promise<void> {
  const steps = links.map(({ code }): Step => ({
    code,
    run: async (warn) => {
      const { warnings = [] } = await api.unblockLink({ body: { code } });
      for (const warning of warnings) warn?.(warning);
      return { code, run: async () => api.blockLink({ body: { code } }).then(() => undefined) };
    },
  }));
  await runSteps('Unblocked', steps, { undoVerb: 'Blocked' });
}

export async function setExpiry(links: readonly ShownLink[], expiresAt: string | null): Promise<void> {
  const steps = links.map((link): Step => ({
    code: link.code,
    run: async (warn) => {
      const { code } = link;
      const changed = await api.updateLink({ ...asShown(link), body: { expiresAt } }).catch(async (error: unknown) => {
        // Only a restore revives an expired link that remains only in its history.
        if (!hasStatus(error, 410) || (await lastRemoval(code))?.action !== 'expired') throw error;
        return withNewExpiry(await api.restoreLink({ body: { code, ifRevision: 0 } }), expiresAt);
      });
      for (const warning of warningsAfter(link, { expiresAt }, changed)) warn?.(warning);
      return revertStep(link, changed);
    },
    findRevert: async () => {
      const changed = await appliedUpdate(link, { expiresAt });
      return changed && revertStep(link, changed);
    },
  }));
  await runSteps('Changed the expiry of', steps);
}

/** Unlike `updateLinks`, throws on failure, so that the form can show the error. */
export async function saveLink(link: Api.Link, body: Api.LinkChanges): Promise<Api.Link> {
  const saved = await api.updateLink({ code: link.code, ifRevision: link.revision, body });
  const text = [`Saved ${linkName(link.code)}`, ...warningsAfter(link, body, saved)].join(', but ');
  showToast({ text, undo: undoAction([revertStep(link, saved)]) });
  return saved;
}

export async function createAlias(target: Api.Link, path: string): Promise<void> {
  const { code, warnings = [] } = await addAlias(api, target, path);
  showToast({ text: [`Added ${linkName(code)}`, ...warnings].join('; ') });
}

/** Unless it is undefined, `expiresAt` replaces the expiry of the version. */
export async function restoreVersion(link: Api.Link, revision: number, expiresAt?: string | null): Promise<void> {
  const { code } = link;
  const run: Step['run'] = async (warn) => {
    const restored = await api.restoreLink({ body: { code, revision, ifRevision: link.revision } });
    const after = expiresAt === undefined ? restored : await withNewExpiry(restored, expiresAt);
    for (const warning of warningsOf(after)) warn?.(warning);
    return revertStep(link, after);
  };
  const findRevert = async (): Promise<Step | undefined> => {
    const next = await nextVersion(link);
    return next?.action === 'restored' ? revertStep(link, next.link) : undefined;
  };
  await runSteps('Restored', [{ code, run, findRevert }]);
}

/** A change that only extends the expiry stops no alias, and causes none of the other warnings. */
function warningsAfter(before: Api.Link, changes: Api.LinkChanges, after: Api.Link): readonly string[] {
  const isOnlyExpiry = Object.entries(changes).every(([name, value]) => name === 'expiresAt' || value === undefined);
  const isLater = before.expiresAt !== null && after.expiresAt !== null && after.expiresAt > before.expiresAt;
  return isOnlyExpiry && isLater ? [] : warningsOf(after);
}

async function withNewExpiry({ code, revision }: Api.Link, expiresAt: string | null): Promise<Api.Link> {
  return api.updateLink({ code, ifRevision: revision, body: { expiresAt } }).catch((error: unknown) => {
    throw new Error(`it was restored, but without the new expiry. ${errorText(error)}`);
  });
}

function deleteStep(link: Api.Link): Step {
  const { code } = link;
  return { code, run: async () => ifUnchanged(link, async (ifRevision) => api.deleteLink({ code, ifRevision })) };
}

/** A restore would revive an expired link, so its tags and status are reverted by an update. */
function revertExpiredStep({ code, tags = [], disabled }: Api.Link, after: Api.Link): Step {
  const update = async (ifRevision: number): Promise<unknown> =>
    api.updateLink({ code, ifRevision, body: { tags, disabled } });
  return { code, run: async () => ifUnchanged(after, update) };
}

function impossibleStep(code: string, reason: string): Step {
  return { code, isImpossible: true, run: async () => Promise.reject(new Error(reason)) };
}

/**
 * `after` is undefined if the link was deleted. A restore drops an expiry that has passed, so Undo would publish a link
 * that should have stopped.
 */
function revertStep(before: Api.Link, after?: Api.Link): Step {
  const { code, revision } = before;
  const run = async (): Promise<undefined> => {
    if (hasExpired(before))
      throw new Error('its expiry has passed, and cannot be restored; open the link to set a new one');
    if (after === undefined) await api.restoreLink({ body: { code, ifRevision: 0 } });
    else await ifUnchanged(after, async (ifRevision) => api.restoreLink({ body: { code, revision, ifRevision } }));
  };
  return { code, isImpossible: hasExpired(before), run };
}
