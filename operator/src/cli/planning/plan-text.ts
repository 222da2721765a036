// SPDX-License-Identifier: Apache-2.0
import { unreachable } from '@shortlink/common/assert.ts';
import { preconditionOf } from '../../plan/precondition.ts';
import { actionName } from '../../plan/step.ts';
import type { Plan, Routine } from '../../plan/step.ts';
import { stepText } from '../../reconcile/status/event-text.ts';

/** Converts a plan to the form that `--output json` prints. */
export function planJson(
  cluster: string,
  { steps, progress, waitingFor, rejections, later, routines }: Plan,
  warnings: readonly string[],
) {
  return {
    cluster,
    progress: progress ?? null,
    waitingFor: waitingFor ?? null,
    refusals: rejections,
    later: later ?? null,
    warnings,
    changes: routines.map(routineText),
    steps: steps.map(({ action, reason }) => ({
      step: stepText(action),
      reason,
      precondition: preconditionOf(action),
      action: { ...action, kind: actionName(action.kind) },
    })),
  };
}

/** Describes a routine in words that follow "also". */
function routineText(routine: Routine): string {
  switch (routine.kind) {
    case 'routePod':
      return routine.isRouted ? `adds ${routine.pod} to the Services` : `removes ${routine.pod} from the Services`;
    case 'retryPods':
      return 'makes the StatefulSet retry the pods that were rejected';
    case 'setTestImage':
      return `gives the pod ${routine.pod} the image ${routine.image}`;
    case 'syncDomains':
      if (routine.domains.length === 0) return 'stops managing all domains, which keep their settings';
      return `creates or replaces the settings of ${routine.domains.join(', ')}, and manages no other domain`;
    case 'startBackup':
      return 'starts the scheduled backup';
    default:
      return unreachable(routine);
  }
}

export type PlanJson = ReturnType<typeof planJson>;

/** Formats a plan as text, with each step's reason and precondition. */
export function planText({
  cluster,
  progress,
  waitingFor,
  refusals: rejections,
  later,
  warnings,
  changes,
  steps,
}: PlanJson): string {
  const digits = String(steps.length).length;
  const indent = ' '.repeat(digits + 2);
  const isIdle = steps.length === 0 && waitingFor === null && rejections.length === 0 && changes.length === 0;
  const head = isIdle ? 'there is nothing to do' : [...list(progress), countText(steps.length)].join(', ');
  const blocks = steps.map(({ step, reason, precondition }, i) =>
    [
      `${String(i + 1).padStart(digits)}. ${step}`,
      `${indent}because  ${reason}`,
      `${indent}provided ${precondition}`,
    ].join('\n'),
  );
  return [
    `${cluster}: ${head}`,
    ...blocks,
    ...changes.map((what) => `also ${what}`),
    ...list(waitingFor).map((what) => `waits for ${what}`),
    ...rejections.map((what) => `refuses: ${what}`),
    ...list(later).map((what) => `later: ${what}`),
    ...warnings.map((what) => `note: ${what}`),
  ].join('\n');
}

function countText(count: number): string {
  if (count === 0) return 'no step now';
  return count === 1 ? '1 step' : `${count} steps`;
}

function list(text: string | null): string[] {
  return text === null ? [] : [text];
}
