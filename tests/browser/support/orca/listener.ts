// The site as you meet it with a screen reader: keys go in, and words come out.
import { setTimeout as sleep } from 'node:timers/promises';
import { chromium, expect, type Page, test as base } from '@playwright/test';
import { CHROMIUM } from '../chromium.mjs';
import { SEED, seedRandom } from '../sample.mjs';
import { Desktop } from './desktop';

/** After so many milliseconds without a word, Orca has said all that it has to say. */
const SILENCE = 2_000;
/** The same for a key that only moves the focus. */
const SHORT_SILENCE = 700;
/** The most presses of a key in search of something. */
const PRESSES_MAX = 60;

export class Listener {
  /** The number of utterances that a test has already got. */
  private heard = 0;

  constructor(
    private readonly desktop: Desktop,
    readonly page: Page,
  ) {}

  /** Waits for a fact and the silence after it, and returns all words since the last call, an utterance in each line. */
  async hear(fact: string | RegExp, silence = SILENCE): Promise<string> {
    await expect.poll(() => this.news(), { intervals: [100], timeout: 120_000 }).toMatch(fact);
    return this.rest(silence);
  }

  /** Waits for silence, and returns all words since the last call. */
  async rest(silence = SILENCE): Promise<string> {
    let words: string;
    do {
      words = this.news();
      await sleep(silence);
    } while (words !== this.news());

    this.heard = this.desktop.utterances().length;
    return words;
  }

  /** Enters a line where the focus is, and returns the words up to the silence after a fact. */
  async enter(line: string, fact: string | RegExp): Promise<string> {
    this.desktop.type(line);
    // Orca may repeat what you type.
    await this.rest(SHORT_SILENCE);
    return this.press('Return', fact);
  }

  /** Presses a key, and returns the words up to the silence after a fact. */
  async press(key: string, fact: string | RegExp): Promise<string> {
    this.desktop.press(key);
    return this.hear(fact);
  }

  /** Presses a key until you hear a fact, and returns the words of the last press. */
  async pressUntil(key: string, fact: RegExp): Promise<string> {
    const passed: string[] = [];
    while (passed.length < PRESSES_MAX) {
      this.desktop.press(key);
      const words = await this.rest(SHORT_SILENCE);
      if (fact.test(words)) return words;
      passed.push(words);
    }
    throw new Error(`${key} did not lead to ${fact}, only to:\n${passed.join('\n')}`);
  }

  /** Presses keys without waiting for words. */
  tap(...keys: string[]) {
    this.desktop.press(...keys);
  }

  private news(): string {
    return this.desktop.utterances().slice(this.heard).join('\n');
  }
}

/** How often the words contain a fact. */
export function times(words: string, fact: string): number {
  return words.split(fact).length - 1;
}

/** A test with a desktop of its own. It attaches all that Orca has said. */
export const test = base.extend<{ listener: Listener }>({
  listener: async ({ baseURL, viewport, serviceWorkers }, use, info) => {
    const desktop = new Desktop();
    try {
      await desktop.start();
      await using browser = await chromium.launch({
        executablePath: process.env.CHROMIUM_WITH_WINDOWS ?? '/usr/bin/chromium',
        args: [...CHROMIUM.args, '--force-renderer-accessibility'],
        headless: false,
        env: desktop.env,
      });
      const page = await browser.newPage({ baseURL, viewport, serviceWorkers });
      await page.addInitScript(seedRandom, SEED);
      desktop.focusBrowser();

      await use(new Listener(desktop, page));
      await info.attach('speech', { body: desktop.utterances().join('\n') });
    } finally {
      desktop.stop();
    }
  },
});
