// SPDX-License-Identifier: Apache-2.0
// Runs writes to many links, a few at a time. A small change ends in a toast. A large one is a job, which shows its
// progress, can be stopped, and keeps its outcome and Undo until it is dismissed. So does a change with warnings,
// unknown outcomes or several failures.
import { isItemRejected } from '@shortlink/client/each-item.ts';
import { csvLine } from '@shortlink/importer/formats/csv.ts';
import { hasStatus } from '../state/api.ts';
import { nodeSettings } from '../state/node-settings.ts';
import { forgetUnconfirmed } from '../state/repeatable.ts';
import { saveFile } from '../state/save-file.ts';
import { detectSignOut } from '../state/session.ts';
import { team } from '../state/team.ts';
import { refreshQueries } from '../state/use-query.ts';
import { errorText } from '../text/error-text.ts';
import { formatNumber, plural } from '../text/format.ts';
import { linkName } from '../text/link-name.ts';
import { showToast } from '../ui/toasts.ts';
import { setJob } from './jobs.ts';
import type { Job } from './jobs.ts';
import { isUnknownOutcome } from './unknown-outcomes.ts';

/** A write to one link. It returns the step that reverts it, if there is one. */
export interface Step {
  readonly code: string;
  readonly run: (warn?: (warning: string) => void) => Promise<Step | undefined>;
  /** Replaces the result of `run` if its outcome is unknown. It returns undefined if the write was not applied. */
  readonly findRevert?: (() => Promise<Step | undefined>) | undefined;
  /** The step starts when those of lower phases have ended, and Undo reverses that order. The default is 0. */
  readonly phase?: number;
  /** Marks a revert that only reports why it is impossible. */
  readonly isImpossible?: boolean;
}

export interface StepOptions {
  /** Follows the links in the outcome, as in "Transferred 2 links to Ann". */
  readonly suffix?: string;
  readonly undoVerb?: string;
  /** Reverts a change that accompanied the steps. */
  readonly onUndo?: () => Promise<void>;
  /** An Undo cannot be started again from the list, so after a failure it offers to try again. */
  readonly isUndo?: boolean;
}

interface Outcome {
  readonly done: string[];
  readonly failures: (readonly [code: string, reason: string])[];
  /** The writes that may have been applied. */
  readonly unknown: (readonly [code: string, reason: string])[];
  readonly warnings: (readonly [code: string, warning: string])[];
  readonly reverts: Step[];
}

/** Browsers open six connections to a host; queued requests would time out. */
const concurrency = 4;
const toastMaxSteps = 20;
const listedProblemsMax = 100;
/** After this many failures in a row, the cause is unlikely to be the links. */
const failuresInRowMax = 50;
/** Completes "Could not …" for the actions that do more than change a link. */
const failedVerbs: Readonly<Record<string, string>> = { Deleted: 'delete', Transferred: 'transfer' };

/** Undo restores versions from history, so it is offered only if the cluster records history. */
export function undoAction(
  reverts: readonly Step[],
  verb = 'Restored',
  onUndo?: () => Promise<void>,
): (() => Promise<void>) | undefined {
  if (reverts.every(({ isImpossible }) => isImpossible) || nodeSettings.historyDays === 0) return undefined;
  return async () => {
    await runSteps(verb, reverts, { isUndo: true });
    await onUndo?.().catch((error: unknown) => showToast({ text: errorText(error), isError: true }));
  };
}

export async function runSteps(
  verb: string,
  steps: readonly Step[],
  { suffix = '', undoVerb, onUndo, isUndo = false }: StepOptions = {},
): Promise<void> {
  forgetUnconfirmed();
  const id = Symbol(verb);
  const isJob = steps.length > toastMaxSteps;
  const stop = new AbortController();
  const { done, failures, unknown, warnings, reverts } = await runAll(steps, stop, (outcome) => {
    const text = `${verb} ${formatNumber(outcome.done.length)} of ${plural(steps.length, 'link')}`;
    const progress = (outcome.done.length + outcome.failures.length + outcome.unknown.length) / steps.length;
    if (isJob) setJob(id, { text, progress, changesLinks: true, actions: [['Stop', () => stop.abort()]] });
  });
  const remaining = steps.length - done.length - failures.length - unknown.length;
  const [code, reason] = failures[0] ?? [];
  const text = [
    done.length > 0 &&
      `${verb} ${done[0] && done.length === 1 ? linkName(done[0]) : plural(done.length, 'link')}${suffix}`,
    unknown[0] &&
      `${unknown.length > 1 ? `${unknown.length} links, including ${linkName(unknown[0][0])},` : linkName(unknown[0][0])} may have changed, but the server did not confirm it`,
    remaining > 0 && `Stopped with ${plural(remaining, 'link')} left`,
    code &&
      `Could not ${failedVerbs[verb] ?? 'change'} ${failures.length > 1 ? `${failures.length} links, including ` : ''}${linkName(code)}: ${reason}`,
    warnings[0] && `${warnings.length > 1 ? `${warnings.length} warnings, including` : 'Warning'}: ${warnings[0][1]}`,
  ]
    .filter((sentence) => typeof sentence === 'string')
    .map((sentence, i, all) => (i < all.length - 1 ? sentence.replace(/\.?$/, '.') : sentence))
    .join(' ');
  const undo = undoAction(reverts, undoVerb, onUndo);
  const isError = done.length < steps.length;
  const actions: Job['actions'][number][] = [];
  const replacingJob = (run: () => Promise<void>) => async (): Promise<void> => {
    setJob(id, undefined);
    await run();
  };
  if (undo) actions.push(['Undo', replacingJob(undo)]);
  const finished = new Set(done);
  const rest = isUndo ? steps.filter((step) => !finished.has(step.code) && step.isImpossible !== true) : [];
  if (rest.length > 0) actions.push(['Try again', replacingJob(async () => runSteps(verb, rest, { isUndo }))]);
  const problems = [...failures, ...unknown, ...warnings];
  const saveProblems = (): void =>
    saveFile(
      'failures.csv',
      [['Code', 'Problem'], ...problems].map((row) => csvLine(row)),
    );
  // The text names a single problem.
  const listed = problems.length > 1 ? problems.slice(0, listedProblemsMax) : [];
  if (listed.length > 0) actions.push(['Download failures', saveProblems]);
  const details = listed.map(([one, problem]) => `${linkName(one)}: ${problem}`);
  if (isJob || warnings.length + unknown.length + listed.length + rest.length > 0)
    setJob(id, { text, details, isError, actions });
  else showToast({ text, isError, undo });
  refreshQueries();
}

async function runAll(
  steps: readonly Step[],
  stop: AbortController,
  onProgress: (outcome: Outcome) => void,
): Promise<Outcome> {
  const outcome: Outcome = { done: [], failures: [], unknown: [], warnings: [], reverts: [] };
  let failuresInRow = 0;
  const work = async (queue: Iterable<Step>): Promise<void> => {
    for (const { code, run, findRevert, phase = 0 } of queue) {
      const addRevert = (revert: Step): void => void outcome.reverts.push({ ...revert, phase: -phase });
      try {
        const revert = await run((warning) => outcome.warnings.push([code, warning]));
        outcome.done.push(code);
        if (revert !== undefined) addRevert(revert);
        failuresInRow = 0;
      } catch (error) {
        detectSignOut(error);
        if (isUnknownOutcome(error)) {
          outcome.unknown.push([code, `The link may have changed. ${errorText(error)}`]);
          if (findRevert !== undefined) addRevert({ code, run: async () => (await findRevert())?.run() });
        } else outcome.failures.push([code, errorText(error)]);
        // A missing permission usually concerns all links.
        const isDueToLink = isItemRejected(error) && !hasStatus(error, 403);
        if (hasStatus(error, 401) || (!isDueToLink && ++failuresInRow >= failuresInRowMax)) stop.abort();
      }
      onProgress(outcome);
      if (stop.signal.aborted) return;
    }
  };
  onProgress(outcome);
  // The remaining writes would be made for another owner.
  const unsubscribe = team.subscribe(() => stop.abort());
  for (const [, some] of [...Map.groupBy(steps, ({ phase = 0 }) => phase)].sort(([a], [b]) => a - b)) {
    const queue = some.values();
    if (!stop.signal.aborted) await Promise.all(Array.from({ length: concurrency }, async () => work(queue)));
  }
  unsubscribe();
  return outcome;
}
