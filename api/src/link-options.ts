// SPDX-License-Identifier: Apache-2.0
// The schemas of the fields that change what the visitors of a link get.
import { limits } from '@shortlink/common/limits.ts';
import { optionAttributes } from '@shortlink/common/link-attributes.ts';
import { maxRules, ruleDevices } from '@shortlink/common/redirect-rules.ts';
import { z } from 'zod';
import { boundedArray, timestamp, timestampMs } from './schemas.ts';

const url = z.string().meta({ format: 'uri', maxLength: limits.urlMaxBytes });
const values = boundedArray(z.string(), 300);

const rule = z
  .strictObject({
    devices: values.optional().describe(`Any of: ${ruleDevices.join(', ')}.`),
    languages: values.optional().describe("Language tags, compared with the visitor's preferred language."),
    countries: values.optional().describe('ISO 3166-1 alpha-2 codes. Requires redirect.countryFile.'),
    url,
  })
  .meta({ id: 'RedirectRule', description: 'A visitor must match one value of each list that is present.' });

const descriptions = {
  validFrom: 'Visitors get 404 until this time.',
  expiredUrl: 'Where visitors go instead of 410 after expiresAt or maxVisits is reached.',
  maxVisits: 'The exact number of visits that are redirected.',
  forwardQuery: "Appends the visitor's query parameters to the destination.",
  rules: 'The first rule that matches the visitor replaces the destination.',
};
const maxVisits = z.int().meta({ minimum: 1, maximum: optionAttributes.maxVisits.max });
const rules = boundedArray(rule, maxRules);

/** Responses omit unset options. */
export const optionFields = {
  validFrom: timestamp.optional().describe(descriptions.validFrom),
  expiredUrl: url.optional().describe(descriptions.expiredUrl),
  hasPassword: z.boolean().optional().describe('True if visitors must enter a password.'),
  maxVisits: maxVisits.optional().describe(descriptions.maxVisits),
  forwardQuery: z.boolean().optional().describe(descriptions.forwardQuery),
  rules: rules.optional().describe(descriptions.rules),
};

/** In requests, null removes an option. */
export const optionChangeFields = {
  validFrom: timestampMs.nullish().describe(descriptions.validFrom),
  expiredUrl: url.nullish().describe(descriptions.expiredUrl),
  password: z
    .string()
    .meta({ minLength: 1, maxLength: limits.passwordMaxBytes })
    .nullish()
    .describe('Visitors must enter it. Only a hash is stored.'),
  maxVisits: maxVisits.nullish().describe(descriptions.maxVisits),
  forwardQuery: z.boolean().nullish().describe(descriptions.forwardQuery),
  rules: rules.nullish().describe(descriptions.rules),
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
