// SPDX-License-Identifier: Apache-2.0
// Classifies the entries of a click import like live visits.
import type { ImportedEntry } from '@shortlink/api/resources/clicks.ts';
import { ruleIdOf } from '../../../services/analytics/click-storage/combinations.ts';
import type { ImportedVisits } from '../../../services/analytics/clicks/clicks.ts';
import { referrerHost } from '../../../services/analytics/visitors/referrer.ts';
import { classifyUserAgent, userAgentMaxLength } from '../../../services/analytics/visitors/user-agent.ts';
import { memoize } from '../../../services/analytics/visitors/visitors.ts';

const agentOf = memoize(classifyUserAgent, userAgentMaxLength);

export function importedVisits({
  code,
  at,
  count,
  userAgent,
  referrer,
  country,
  scan,
  rule,
}: ImportedEntry): ImportedVisits {
  const { kind, device, system, browser, app } = agentOf(userAgent.trim());
  return {
    code,
    ruleId: rule === undefined ? undefined : ruleIdOf(URL.parse(rule)?.href ?? rule),
    atMs: at.ms,
    count,
    visitor: {
      kind,
      device,
      system,
      browser,
      app,
      country: country?.toUpperCase().replace('UK', 'GB'),
      isScan: scan,
      hasReferrer: referrer.trim() !== '',
      referrerHost: referrerHost(referrer.trim()),
    },
  };
}
