// SPDX-License-Identifier: Apache-2.0
// Shifts the wall clock by CLOCK_OFFSET_MS. `node --import` loads this module into nodes and their threads. A release's
// data must be read with the clock set to the time of its recording, because links and idempotency keys expire.
const systemNowMs = Date.now.bind(Date);
const offsetMs = Number(process.env['CLOCK_OFFSET_MS'] ?? 0);
Date.now = () => systemNowMs() + offsetMs;
