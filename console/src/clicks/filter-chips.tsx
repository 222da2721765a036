// SPDX-License-Identifier: Apache-2.0
import type { VNode } from 'preact';
import { OwnerName } from '../owners/owner-name.tsx';
import { route } from '../state/route.ts';
import { useStore } from '../state/store.ts';
import { t } from '../text/language.ts';
import { Icon } from '../ui/icon.tsx';
import { filters, hrefWith, linkSelectors } from './filters.ts';
import type { Chosen, FilterName } from './filters.ts';

/** A removed chip would otherwise return the keyboard to the start of the page. */
function keepFocus({ detail, currentTarget }: MouseEvent & { readonly currentTarget: HTMLElement }): void {
  if (detail === 0) currentTarget.previousElementSibling?.querySelector('select')?.focus();
}

/** Lists the active filters. Selecting one removes it. */
export function FilterChips({ chosen }: { readonly chosen: Chosen }): VNode | null {
  const current = useStore(route);
  const entries = Object.entries(chosen) as [FilterName, string][];
  if (entries.length === 0) return null;
  return (
    <div class="click-filters" role="group" aria-label={t('Filters')} onClick={keepFocus}>
      {entries.map(([name, value]) => (
        <a key={name} class="chip" href={hrefWith(current, { [name]: '' })} title={t('Remove this filter')}>
          <span class="muted">{t(filters[name].title)}</span>{' '}
          <bdi class="truncate">{name === 'creator' ? <OwnerName id={value} /> : filters[name].labelOf(value)}</bdi>
          <Icon name="close" />
        </a>
      ))}
      {entries.length > 1 && (
        <a
          class="text-link muted screen-only"
          href={hrefWith(
            current,
            Object.fromEntries([...Object.keys(chosen), ...linkSelectors].map((name) => [name, ''])),
          )}
        >
          {t('Clear filters')}
        </a>
      )}
    </div>
  );
}
