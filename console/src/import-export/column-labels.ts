// SPDX-License-Identifier: Apache-2.0
import type { Field } from '@shortlink/importer/model/headings.ts';
import { furtherAttributeLabels } from '../text/field-labels.ts';

/** The fields whose column the user can choose. */
export const fieldLabels: Readonly<Partial<Record<Field, string>>> = {
  url: 'Destination',
  appendedPath: 'Destination path',
  code: 'Code',
  shortUrl: 'Short URL',
  domain: 'Domain',
  title: 'Title',
  utmSource: 'UTM source',
  utmMedium: 'UTM medium',
  utmCampaign: 'UTM campaign',
  utmTerm: 'UTM term',
  utmContent: 'UTM content',
  utmId: 'UTM ID',
  tags: 'Tags',
  ...furtherAttributeLabels,
  createdAt: 'Created',
  validFrom: 'Starts',
  expiresAt: 'Expires',
  clicks: 'Clicks',
  creatorId: 'Owner',
  password: 'Password',
  maxVisits: 'Visit limit',
  rules: 'Rules',
  redirectStatus: 'Redirect status',
  status: 'Status',
  enabled: 'Active',
  variants: 'A/B variants',
  splitUrl: 'A/B destination',
  forwardPath: 'Path forwarding',
};
