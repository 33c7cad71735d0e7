import { defineConfig } from '@playwright/test';
import { CHROMIUM } from './support/chromium.mjs';

// `cargo xtask test` serves the built site and sets the address. To run tests by hand, start `cargo xtask serve`.
const url = process.env.KUBARIUM_URL ?? 'http://127.0.0.1:8080/';

const UNDER_LOAD = /smooth\.spec\.ts$/;
/** Each of these takes minutes, so one that started last would leave the other worker idle. */
const LONG = /(sheet|sweep)\.spec\.ts$/;

/** The local site has large modules. A test never calls most of their functions, and ends before it gains from optimizing the others. */
const FOR_LARGE_MODULES = '--js-flags=--wasm-lazy-validation --no-wasm-inlining --wasm-tiering-budget=200000000';
const ON_LOCAL_SITE = {
  launchOptions: { ...CHROMIUM, args: [...CHROMIUM.args, FOR_LARGE_MODULES] },
};

export default defineConfig({
  testDir: 'specs',
  snapshotPathTemplate: 'references/{arg}{ext}',
  outputDir: '../../test-results',
  // These limits only delay failures, so they are long enough for a machine that compiles at the same time.
  timeout: 360_000,
  expect: { timeout: 60_000 },
  // Clusters run in real time, so a test is idle half of the time, and two can run in parallel.
  workers: 2,
  fullyParallel: true,
  projects: [
    { name: 'site', testIgnore: UNDER_LOAD },
    { name: 'gate', testMatch: LONG, grep: /@gate/, use: ON_LOCAL_SITE },
    { name: 'gate', testMatch: /\.(spec|local)\.ts$/, testIgnore: LONG, grep: /@gate/, use: ON_LOCAL_SITE },
    { name: 'load', testMatch: UNDER_LOAD },
    // Orca refuses to run twice.
    { name: 'screen-reader', testMatch: /\.orca\.ts$/, workers: 1 },
    { name: 'bench', testMatch: /\.bench\.ts$/ },
    { name: 'explore', testMatch: /\.explore\.ts$/ },
    { name: 'local', testMatch: /\.local\.ts$/ },
    { name: 'deployment', testMatch: /\.deployment\.ts$/ },
  ],
  forbidOnly: true,
  use: {
    baseURL: url,
    // Otherwise, a missing button uses up all the time of its test.
    actionTimeout: 90_000,
    // Tests cannot intercept the requests of a service worker. Only its own test allows it.
    serviceWorkers: 'block',
    viewport: { width: 1280, height: 800 },
    // Traces slow down every test. Record one for a failed test with `npx playwright test --trace on NAME`.
    trace: 'off',
    screenshot: 'only-on-failure',
    launchOptions: CHROMIUM,
  },
});
