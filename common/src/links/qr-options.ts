// SPDX-License-Identifier: Apache-2.0
// The options of a QR code image, which the API and the CLI share.

export const qrFormats = ['svg', 'png'] as const;
export const qrCorrections = ['L', 'M', 'Q', 'H'] as const;
export const qrPixels = { min: 128, default: 1024, max: 2048 } as const;
