// SPDX-License-Identifier: Apache-2.0
// The schemas of the link options, which change the response to a visit.
import { limits } from '@shortlink/common/limits.ts';
import {
  booleanOptions,
  mapBooleanOptions,
  mapTextOptions,
  optionAttributes,
  textOptions,
} from '@shortlink/common/links/link-attributes.ts';
import type { TextOptionName } from '@shortlink/common/links/link-attributes.ts';
import { maxRules, ruleDevices } from '@shortlink/common/links/redirect-rules.ts';
import { z } from 'zod';
import { boundedArray, timestamp, timestampMs } from './schemas.ts';

const url = z.string().meta({ format: 'uri', maxLength: limits.urlMaxBytes });
const values = boundedArray(z.string(), 300);

const rule = z
  .strictObject({
    devices: values.optional().describe(`Any of: ${ruleDevices.join(', ')}.`),
    languages: values.optional().describe("Language tags, compared with the visitor's preferred language."),
    countries: values
      .optional()
      .describe(
        'ISO 3166-1 alpha-2 codes. Requires redirect.countryFile, or redirect.countryHeader and redirect.trustedProxies.',
      ),
    percent: z
      .int()
      .meta({ minimum: 1, maximum: 100 })
      .optional()
      .describe('The share of the matching visits that the rule takes. The others continue to the next rule.'),
    url,
  })
  .meta({ id: 'RedirectRule', description: 'A visitor must match one value of each list that is present.' });

const { validFromMs, maxVisits: visitLimit, redirectStatus } = optionAttributes;
const maxVisits = z.int().meta({ minimum: 1, maximum: visitLimit.max });
const rules = boundedArray(rule, maxRules);
const rulesDescription = 'The first rule that matches the visitor replaces the destination.';

function textOf(name: TextOptionName): z.ZodString {
  const { format, maxBytes } = textOptions[name];
  return z.string().meta({ ...(format && { format }), maxLength: maxBytes });
}

/** Responses omit unset options. */
export const optionFields = {
  validFrom: timestamp.optional().describe(validFromMs.description),
  ...mapTextOptions((name) => textOf(name).optional().describe(textOptions[name].description)),
  hasPassword: z.boolean().optional().describe('True if visitors must enter a password.'),
  maxVisits: maxVisits.optional().describe(visitLimit.description),
  ...mapBooleanOptions((name) => z.boolean().optional().describe(booleanOptions[name].description)),
  rules: rules.optional().describe(rulesDescription),
  redirectStatus: z.int().optional().describe(redirectStatus.description),
};

/** In requests, null removes an option. */
export const optionChangeFields = {
  validFrom: timestampMs.nullish().describe(validFromMs.description),
  ...mapTextOptions((name) => textOf(name).nullish().describe(textOptions[name].description)),
  password: z
    .string()
    .meta({ minLength: 1, maxLength: limits.passwordMaxBytes })
    .nullish()
    .describe('Visitors must enter it. Only a hash is stored.'),
  maxVisits: maxVisits.nullish().describe(visitLimit.description),
  ...mapBooleanOptions((name) => z.boolean().nullish().describe(booleanOptions[name].description)),
  rules: rules.nullish().describe(rulesDescription),
  redirectStatus: z.int().nullish().describe(redirectStatus.description),
};

/** What exports and imports carry in addition, so that a link stays protected. */
export const optionTransferFields = {
  ...optionFields,
  passwordHash: z
    .string()
    .optional()
    .describe('Only administrators export it. A link with hasPassword but no hash is imported as disabled.'),
  usedVisits: z.int().optional().describe('The visits that already count towards maxVisits.'),
};
