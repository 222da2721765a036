// SPDX-License-Identifier: Apache-2.0
import { hourMs } from '@shortlink/common/durations.ts';
import type { VNode } from 'preact';
import { api } from '../state/api.ts';
import { useQuery } from '../state/use-query.ts';
import { plural, toLocalInput } from '../text/format.ts';
import { DateTimeField } from '../ui/date-time-field.tsx';
import type { FieldProps } from '../ui/field.tsx';
import { clearUnfinished } from '../ui/unfinished-input.ts';

const endOfDay = '23:59';
const presetHours = { '1 hour': 1, '1 day': 24, '7 days': 7 * 24, '30 days': 30 * 24 };

function expiryIn(hours: number): string {
  return toLocalInput(new Date(Date.now() + hours * hourMs).toISOString());
}

export function suggestedExpiry(): string {
  return expiryIn(presetHours['30 days']).replace(/T.*/, `T${endOfDay}`);
}

/** A date without a time lasts until the end of that day. */
export function ExpiryField(field: FieldProps): VNode {
  const remove = ({ currentTarget }: { readonly currentTarget: HTMLButtonElement }): void => {
    clearUnfinished(currentTarget.closest('.field'));
    field.onChange('');
  };
  return (
    <DateTimeField {...field} defaultTime={endOfDay}>
      {!field.readOnly && (
        <div class="suggestions">
          {Object.entries(presetHours).map(([text, hours]) => (
            <button
              key={text}
              type="button"
              aria-label={`Expire in ${text}`}
              onClick={() => field.onChange(expiryIn(hours))}
            >
              {text}
            </button>
          ))}
          <button type="button" aria-label="Never expire" onClick={remove}>
            Never
          </button>
        </div>
      )}
    </DateTimeField>
  );
}

/** Also says what becomes of a link that has expired. */
export function LinkExpiryField(field: FieldProps): VNode {
  const { data } = useQuery('expiry', async (options) => api.getExpiryPolicy({}, options));
  const hint =
    data?.keepDays === undefined
      ? 'An expired link stays listed, with its clicks.'
      : `Expired links are discarded after ${plural(data.keepDays, 'day')}.`;
  return <ExpiryField {...field} hint={data && hint} />;
}
