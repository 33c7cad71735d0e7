// Takes over the offline copy of release 0.6. Its service worker stores each page that you visit over the one that it has,
// so by the time this one arrives, the copy may have lost the only page that starts its code.
import { CACHE, FRONT_PAGE, ROOT, cacheNames, canRun, firstSegment, keyOf, keysIn, markAsSaved, pathOf, read, savedBuilds, write } from './store.js';

/** The files that a page of that release refers to. The worker's script was in the last batch that it stored. */
const ENTRY_POINTS = [
  /^style-\w+\.css$/,
  /^style-later-/,
  /^start-/,
  /^site-\w+\/kubarium-site\.js$/,
  /^site-files-/,
  /^worker-\w+\/start-worker\.js$/,
];

/**
 * What its code needs of its `index.html`. The code draws every route itself.
 * @param {string[]} hashedNames The file or the folder of each entry point.
 */
const blankPage = ([styles, laterStyles, start, site, files, worker]) => `<!doctype html>
<html lang="en">
<meta charset="utf-8">
<meta http-equiv="Content-Security-Policy" content="default-src 'none'; script-src 'self' 'wasm-unsafe-eval'; style-src 'self'; font-src 'self';
  img-src 'self' data:; connect-src 'self' https://raw.githubusercontent.com https://*.github.io; worker-src 'self'; frame-src 'self';
  manifest-src 'self'; base-uri 'self'; form-action 'none'">
<meta name="viewport" content="width=device-width, initial-scale=1, interactive-widget=resizes-content">
<meta name="color-scheme" content="light dark">
<title>Kubarium</title>
<base href="${new URL(ROOT).pathname}">
<link rel="icon" href="favicon.svg" type="image/svg+xml">
<link rel="stylesheet" href="${styles}">
<link rel="stylesheet" href="${laterStyles}" media="not all">
<meta name="kubarium-offline" content="service-worker.js">
<meta name="kubarium-worker" content="${worker}/start-worker.js">
<meta name="kubarium-site" content="${site}/kubarium-site.js" data-wasm="${site}/kubarium-site_bg.wasm">
<meta name="kubarium-files" content="${files}/">
<script type="module" src="${start}"></script>
<div id="shell"><div class="site-header"><span class="brand">Kubarium</span></div></div>
<template id="not-loaded"><p class="banner failed" role="alert">A part of this page could not be loaded.
  <button type="button" class="button">Reload the page</button></p></template>
<template id="panicked"><section class="banner failed panic" role="alert" aria-label="The page stopped">
  <h2>This page stopped because of a mistake in Kubarium</h2>
  <p><code translate="no"></code></p>
  <button type="button" class="button primary">Reload the page</button>
  <details><summary>Report a mistake</summary><textarea readonly rows="4" translate="no" aria-label="The report"></textarea>
  <a class="button" target="_blank" rel="noopener">Open it as a new issue</a></details>
</section></template>`;

/** Lists that copy among the saved builds, if it is complete. Its files stay where they are. */
export const adoptEarlierCopy = async () => {
  const [cacheName] = await cacheNames();
  if (!cacheName || cacheName === CACHE || (await savedBuilds()).length > 0) return;

  // Keys are in the order of their arrival, so its own code comes before that of later builds.
  const paths = (await keysIn(cacheName)).map(pathOf);
  const entryPoints = ENTRY_POINTS.map((pattern) => paths.find((path) => pattern.test(path)));
  if (!entryPoints.every((path) => path !== undefined)) return;
  const hashedNames = entryPoints.map(firstSegment);

  /** @type {Build} */
  const build = { name: '0.6', files: {} };
  for (const path of paths) {
    const isAsset = /^content\/|\.(woff2|svg|webmanifest)$/.test(path);
    if (isAsset || hashedNames.includes(firstSegment(path))) build.files[path] = null;
  }

  let page = await read(ROOT);
  if (!page || !canRun(build, await page.clone().text())) {
    page = new Response(blankPage(hashedNames), { headers: { 'Content-Type': 'text/html' } });
    // Its own service worker stays in charge until its downloads have ended.
    await (await caches.open(cacheName)).put(ROOT, page.clone());
  }
  await write(keyOf(build, FRONT_PAGE), page);
  await markAsSaved(build);
};
