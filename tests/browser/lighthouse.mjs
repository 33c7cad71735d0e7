// Runs Lighthouse with a phone's settings on the tour, a note and a lab. Usage: node lighthouse.mjs [--performance] [RUNS]
// Single runs vary, so with several runs of each page, the median counts.
import { mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import * as launcher from 'chrome-launcher';
import lighthouse from 'lighthouse';
import { CHROMIUM } from './support/chromium.mjs';

const THRESHOLDS = { accessibility: 1 };
// On a busy machine, the performance score halves, so only the benchmark asks for it.
const isBenchmark = process.argv[2] === '--performance';
const onlyCategories = isBenchmark ? ['performance'] : ['accessibility', 'best-practices', 'seo'];
const METRICS = ['first-contentful-paint', 'largest-contentful-paint', 'total-blocking-time', 'cumulative-layout-shift'];
const PAGES = ['', 'notes/pods', 'labs/first-pod'];
const RUNS = Number(process.argv[isBenchmark ? 3 : 2] ?? 1);
// The number of page loads that the browser may fail to record before the script gives up.
const UNRECORDED = 3;

const url = process.env.KUBARIUM_URL ?? 'http://127.0.0.1:8080/';
const profile = mkdtempSync(join(tmpdir(), 'kubarium-lighthouse-'));
const chrome = await launcher.launch({
  chromePath: CHROMIUM.executablePath,
  userDataDir: profile,
  chromeFlags: ['--headless=new', ...CHROMIUM.args],
});

const median = (numbers) => [...numbers].sort((a, b) => a - b)[Math.floor(numbers.length / 2)];

let unrecorded = 0;
async function measure(page) {
  const results = [];
  while (results.length < RUNS) {
    const { lhr } = await lighthouse(new URL(page, url).href, { port: chrome.port, logLevel: 'error', onlyCategories });
    if (!lhr.runtimeError) {
      results.push(lhr);
    } else {
      const words = `${lhr.runtimeError.code}: ${lhr.runtimeError.message}`;
      console.log(words);
      if (++unrecorded > UNRECORDED) throw new Error(words);
    }
  }
  return results;
}

// Prints the scores of a page, and returns whether they reach the thresholds.
function report(page, results) {
  console.log(`/${page}`);
  let passes = true;
  for (const name of Object.keys(results[0].categories)) {
    const scores = results.map((result) => result.categories[name].score);
    const wanted = THRESHOLDS[name];
    const short = wanted !== undefined && median(scores) < wanted;
    passes &&= !short;
    const remarks = [RUNS > 1 && `of ${scores.join(', ')}`, wanted && `wanted ${wanted.toFixed(2)}`, short && 'FAILED'];
    console.log(`  ${name.padEnd(26)} ${median(scores).toFixed(2)}  ${remarks.filter(Boolean).join('  ')}`);
  }
  for (const name of isBenchmark ? METRICS : []) {
    console.log(`  ${name.padEnd(26)} ${results.map((result) => result.audits[name].displayValue).join(', ')}`);
  }
  const audits = Object.values(results[0].audits).filter((audit) => audit.score !== null && audit.score < 0.9);
  for (const audit of passes ? [] : audits) console.log(`    ${audit.id}: ${audit.displayValue ?? audit.title}`);
  return passes;
}

let failed = false;
try {
  for (const page of PAGES) if (!report(page, await measure(page))) failed = true;
} finally {
  await chrome.kill();
  rmSync(profile, { recursive: true, force: true, maxRetries: 5 });
}
process.exit(failed ? 1 : 0);
