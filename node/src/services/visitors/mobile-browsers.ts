// SPDX-License-Identifier: Apache-2.0
// Recognizes people whom `isbot` takes for bots. It searches the whole User-Agent header for words such as "news" and
// "discovery", but on a phone that header also contains two arbitrary names: the device's model, and the app's.
import { isbot } from 'isbot';

const mobileBrowser = /^Mozilla\/5\.0 \((?:Linux[;,][^)]*Android|iP(?:hone|ad|od))/;
/** The model follows the Android version and an optional locale. */
const androidModel = /(?<=Android [\d.]{1,10};)(?: [a-z]{2}[-_][a-z]{2};)?[^;:)/]*(?=[;)]| Build\/)/i;
/** Android's web view has `wv` or `Version/4.0 Chrome`, and that of iOS lacks the Safari token. */
const webView = /; wv\b|\bVersion\/4\.0 Chrome\/|WebView|\bMobile\/\w+ (?!.*Safari\/)/;
/** Words with which a program announces itself, even in a web view. */
const automation = /bot\b|crawl|spider|headless|preview|monitor|lighthouse|compatible|https?:/i;

/** Whether a header that `isbot` has matched is better explained by the name of a device or an app. */
export function isMobileBrowser(userAgent: string): boolean {
  if (!mobileBrowser.test(userAgent)) return false;
  const withoutModel = userAgent.replace(androidModel, ' K');
  return !isbot(withoutModel) || (webView.test(withoutModel) && !automation.test(withoutModel));
}
