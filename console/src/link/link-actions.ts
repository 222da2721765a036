// SPDX-License-Identifier: Apache-2.0
// Changes one or more links, reports the outcome, and offers to undo it. Every write is conditional on a revision.
import type { Api } from '@shortlink/client';
import { api } from '../state/api.ts';
import { nodeSettings } from '../state/node-settings.ts';
import { session } from '../state/session.ts';
import { refreshQueries } from '../state/use-query.ts';
import { errorText } from '../text/error-text.ts';
import { plural } from '../text/format.ts';
import { showToast } from '../ui/toasts.ts';

/** A write to one link. It returns the step that reverts it, if there is one. */
interface Step {
  readonly code: string;
  readonly run: () => Promise<Step | undefined>;
}

/** Browsers open six connections to a host; queued requests would time out. */
const concurrency = 4;
const historyLevel = 4;

/** Whether the cluster records history. A session proves the feature level, because sessions need the same one. */
async function hasHistory(): Promise<boolean> {
  if (nodeSettings.historyDays === 0) return false;
  if (session.value.user?.expiresAt !== undefined) return true;
  return ((await api.getCluster()).ring?.level?.current ?? 0) >= historyLevel;
}

export async function deleteLinks(links: readonly Api.Link[]): Promise<void> {
  const canUndo = await hasHistory();
  if (!canUndo && !confirm(`Delete ${plural(links.length, 'link')} permanently? Link history is unavailable.`)) return;
  await runSteps(
    'Deleted',
    links.map((link) => ({
      code: link.code,
      run: async () => {
        await api.deleteLink({ code: link.code, ifRevision: link.revision });
        return canUndo ? undeleteStep(link) : undefined;
      },
    })),
  );
}

export async function undeleteLink(link: Api.Link): Promise<void> {
  await runSteps('Restored', [undeleteStep(link)]);
}

export async function updateLinks(
  verb: string,
  links: readonly Api.Link[],
  change: (link: Api.Link) => Api.LinkChanges,
): Promise<void> {
  await runSteps(
    verb,
    links.map((link) => ({
      code: link.code,
      run: async () =>
        revertStep(link, await api.updateLink({ code: link.code, ifRevision: link.revision, body: change(link) })),
    })),
  );
}

export async function setDisabled(links: readonly Api.Link[], disabled: boolean): Promise<void> {
  await updateLinks(disabled ? 'Disabled' : 'Enabled', links, () => ({ disabled }));
}

/** Undo restores versions from history, so it is offered only if the cluster records history. */
async function undoAction(reverts: readonly Step[]): Promise<(() => Promise<void>) | undefined> {
  const canUndo = reverts.length > 0 && (await hasHistory().catch(() => false));
  return canUndo ? async () => runSteps('Restored', reverts) : undefined;
}

/** Unlike `updateLinks`, throws on failure, so that the form can show the error. */
export async function saveLink(link: Api.Link, body: Api.LinkChanges): Promise<Api.Link> {
  const saved = await api.updateLink({ code: link.code, ifRevision: link.revision, body });
  showToast({ text: `Saved /${link.code}`, undo: await undoAction([revertStep(link, saved)]) });
  return saved;
}

export async function restoreVersion(link: Api.Link, revision: number): Promise<void> {
  const body = { code: link.code, revision, ifRevision: link.revision };
  await runSteps('Restored', [{ code: link.code, run: async () => revertStep(link, await api.restoreLink({ body })) }]);
}

function revertStep({ code, revision }: Api.Link, after: Api.Link): Step {
  return {
    code,
    run: async () => void (await api.restoreLink({ body: { code, revision, ifRevision: after.revision } })),
  };
}

function undeleteStep({ code }: Api.Link): Step {
  return { code, run: async () => void (await api.restoreLink({ body: { code, ifRevision: 0 } })) };
}

async function runSteps(verb: string, steps: readonly Step[]): Promise<void> {
  const done: string[] = [];
  const failures: string[] = [];
  const reverts: Step[] = [];
  const queue = steps.values();
  const work = async (): Promise<void> => {
    for (const { code, run } of queue) {
      try {
        const revert = await run();
        done.push(code);
        if (revert !== undefined) reverts.push(revert);
      } catch (error) {
        failures.push(`/${code}: ${errorText(error)}`);
      }
    }
  };
  await Promise.all(Array.from({ length: concurrency }, work));
  const parts = [];
  if (done.length > 0) parts.push(`${verb} ${done.length === 1 ? `/${done[0]}` : plural(done.length, 'link')}`);
  if (failures.length > 0)
    parts.push(`Could not change ${failures.length > 1 ? `${failures.length} links, including ` : ''}${failures[0]}`);
  const undo = await undoAction(reverts);
  showToast({ text: parts.join('. '), isError: failures.length > 0, undo });
  refreshQueries();
}
