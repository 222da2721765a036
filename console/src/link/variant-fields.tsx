// SPDX-License-Identifier: Apache-2.0
// The editor of an A/B test. Variant A is the link's destination, and receives the share that the others leave.
import { restOf } from '@shortlink/client/ab-tests.gen.ts';
import type { VNode } from 'preact';
import { Button } from '../ui/button.tsx';
import { Checkbox } from '../ui/checkbox.tsx';
import { Field } from '../ui/field.tsx';
import type { FieldProps } from '../ui/field.tsx';
import { destinationFields, withTypedCampaign } from './campaign.ts';
import type { Destinations } from './campaign.ts';
import { blankRow, maxRules, partsOf, rowsText, splitEvenly } from './rule-rows.ts';
import type { RuleRow } from './rule-rows.ts';
import { isTagged, variantName, withVariantTag } from './variants.ts';

interface Props {
  readonly bind: (name: keyof Destinations) => FieldProps;
  /** Whether the stored link has a test. */
  readonly canEnd: boolean;
}

/** Returns the test in a form, and the functions that edit it. */
function testOf(bind: Props['bind']) {
  const typed = Object.fromEntries(destinationFields.map((name) => [name, bind(name).value])) as Destinations;
  const draft = withTypedCampaign(typed);
  const { rules, variants } = partsOf(typed.rules);
  const change = (changes: Partial<Destinations>): void => {
    const next = withTypedCampaign({ ...draft, ...changes });
    for (const name of destinationFields) if (next[name] !== typed[name]) bind(name).onChange(next[name]);
  };
  const end = (url: string): void =>
    change({ url: withVariantTag(url, undefined), utm: withVariantTag(draft.utm, undefined), rules: rowsText(rules) });
  const setVariants = (next: readonly RuleRow[]): void =>
    next.length === 0 ? end(draft.url) : bind('rules').onChange(rowsText([...rules, ...next]));
  const setTagged = (isOn: boolean): void => change({ utm: withVariantTag(draft.utm, isOn ? 0 : undefined) });
  const addVariant = (): void => {
    const next = splitEvenly([...variants, blankRow]);
    if (variants.length > 0) setVariants(next);
    else change({ utm: withVariantTag(draft.utm, 0), rules: rowsText([...partsOf(draft.rules).rules, ...next]) });
  };
  return { draft, rules, variants, addVariant, end, setVariants, setTagged };
}

export function VariantFields({ bind, canEnd }: Props): VNode {
  const { draft, rules, variants, addVariant, end, setVariants, setTagged } = testOf(bind);
  const { readOnly = false } = bind('rules');
  const add = !readOnly && rules.length + variants.length < maxRules && (
    <Button icon="plus" onClick={addVariant}>
      Add A/B variant
    </Button>
  );
  if (variants.length === 0) return <div class="badges">{add}</div>;
  const shares = variants.map(({ share }) => Number(share) || 0);
  const winner = (index: number, url: string): VNode | false =>
    canEnd &&
    !readOnly && (
      <Button label={`Pick as winner: ${variantName(index)}`} disabled={url === ''} onClick={() => end(url)}>
        Pick as winner
      </Button>
    );
  return (
    <div class="variants" role="group" aria-label="A/B test">
      <div class="variant" role="group" aria-label={variantName(0)}>
        <Field {...bind('url')} label={variantName(0)} type="url" error={undefined} />
        <Field label="Rest (%)" value={String(Math.max(0, restOf(shares)))} readOnly onChange={() => {}} />
        <div class="badges">{winner(0, draft.url)}</div>
      </div>
      {variants.map((row, i) => {
        const name = variantName(i + 1);
        const set = (changes: Partial<RuleRow>): void => setVariants(variants.with(i, { ...row, ...changes }));
        const remove = (): void => setVariants(splitEvenly(variants.toSpliced(i, 1)));
        return (
          <div class="variant" role="group" aria-label={name} key={i}>
            <Field label={name} type="url" value={row.url} readOnly={readOnly} onChange={(url) => set({ url })} />
            <Field
              label="Share (%)"
              value={row.share ?? ''}
              readOnly={readOnly}
              onChange={(share) => set({ share: share.replace('%', ''), percent: '' })}
            />
            <div class="badges">
              {winner(i + 1, row.url)}
              {!readOnly && <Button icon="close" label={`Remove ${name}`} onClick={remove} />}
            </div>
          </div>
        );
      })}
      <Split shares={shares} hasRules={rules.length > 0} />
      <Checkbox
        label="Tag each variant with utm_content"
        hint="Adds variant-a, variant-b and so on, for the analytics of your site."
        checked={isTagged(draft.utm)}
        readOnly={readOnly}
        onChange={setTagged}
      />
      <div class="badges">
        {add}
        {!readOnly && <Button onClick={() => setVariants(splitEvenly(variants))}>Split evenly</Button>}
      </div>
    </div>
  );
}

function Split({ shares, hasRules }: { readonly shares: readonly number[]; readonly hasRules: boolean }): VNode {
  const rest = restOf(shares);
  const all = [Math.max(0, rest), ...shares];
  const list = all.map((share, i) => `${variantName(i)}: ${share}%`).join(' · ');
  return (
    <output class="split" aria-label="Split">
      <span class="split-bar" aria-hidden="true">
        {all.map((share, i) => (
          <span key={i} style={{ flexGrow: share }} />
        ))}
      </span>
      {rest < 0 ? (
        <small class="field-error">The shares exceed 100% by {-rest}.</small>
      ) : (
        <small>{hasRules ? `Of the visitors that no rule takes: ${list}` : list}</small>
      )}
    </output>
  );
}
