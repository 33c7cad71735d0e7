// Gives answers to the steps of a note, and compares the page's verdicts with the program's.
import type { Page } from '@playwright/test';
import { execFile } from 'node:child_process';
import { readdirSync } from 'node:fs';
import { join } from 'node:path';
import { fileURLToPath } from 'node:url';
import { promisify } from 'node:util';
import { expect, type Site } from './site';
import { lead, reply, taskBar, taskButton } from './task';

/** An answer with the program's verdict (crates/native/provers/src/steps/samples.rs). */
export interface Sample {
  commands: string;
  isAccepted: boolean;
  isWrong: boolean;
  takesTime: boolean;
  remark: string;
}

/** The answers to one step. */
export interface StepSamples {
  id: string;
  chapter: string | null;
  wrong: Sample[];
  alsoRight: Sample[];
  slip: Sample | null;
  requoted: Sample | null;
}

/** What has become of an answer in the page. */
export interface Outcome {
  step: string;
  commands: string;
  /** How the verdict differs from the program's, if it does. */
  difference?: string;
  /** The milliseconds from Enter to the prompt, and to the verdict. An answer that has to wait for the cluster has none. */
  times?: { prompt: number; verdict: number };
}

const ROOT = fileURLToPath(new URL('../../..', import.meta.url));
const LONG = { timeout: 180_000 };
/** For how long a refused answer has to stay refused, in milliseconds. */
const STAYS_REFUSED = 1_500;

/** Asks the program for answers to these steps of a note, or to all. `cargo xtask test` builds it, and sets its path. */
export async function samplesOf(note: string, steps: string[] = []): Promise<StepSamples[]> {
  const folder = join(ROOT, 'content/notes');
  const file = readdirSync(folder).find((name) => name.replace(/^\d+-/, '') === `${note}.md`);
  if (!file) throw new Error(`there is no note ${note}`);

  const program = process.env.KUBARIUM_ANSWERS ?? join(ROOT, 'target/debug/examples/answers');
  const { stdout } = await promisify(execFile)(program, [join(folder, file), ...steps]);
  return JSON.parse(stdout);
}

/** Collects what the browser's console says about reviews that have failed. */
export function failedReviews(page: Page): string[] {
  const warnings: string[] = [];
  page.on('console', (message) => {
    if (message.text().includes('has not reviewed')) warnings.push(message.text());
  });
  return warnings;
}

/** Somebody who works through the steps of a note. */
export class Learner {
  readonly outcomes: Outcome[] = [];
  private readonly page: Page;
  private readonly warnings: string[];

  constructor(
    private readonly site: Site,
    private readonly note: string,
  ) {
    this.page = site.page;
    this.warnings = failedReviews(site.page);
  }

  /** Opens the chapter of a step, and has the page do the steps before it. */
  async open({ id, chapter }: Pick<StepSamples, 'id' | 'chapter'>) {
    await this.site.open(`notes/${this.note}${chapter ? `#${chapter}` : ''}`);
    await expect(taskBar(this.page)).toContainText(/Step \d+ of/, LONG);
    await expect(this.site.input).toBeEditable(LONG);

    const step = this.page.locator(`#step-${id}`);
    await expect(step).toBeVisible(LONG);
    const skip = step.getByRole('button', { name: 'Skip to here' });
    if (await skip.isVisible()) await skip.click();
    await this.arriveAt(id);
  }

  /** Waits for the turn at a step. It passes the scenes and questions on the way, and the step's prediction. */
  async arriveAt(id: string) {
    const step = this.page.locator(`#step-${id}`);
    await expect(async () => {
      for (const way of [taskButton(this.page, 'Skip'), lead(this.page), taskButton(this.page, "I don't know")]) {
        if (await way.isVisible()) await way.click({ timeout: 2_000 });
      }
      await expect(step).toHaveAttribute('aria-current', 'step', { timeout: 500 });
      const isTurn = taskButton(this.page, 'Do it for me').or(step.and(this.page.locator('[data-state=done]')));
      await expect(isTurn.first()).toBeVisible({ timeout: 500 });
    }).toPass({ ...LONG, intervals: [0] });
  }

  /** Enters an answer, and records how the page judges it. */
  async answer(id: string, sample: Sample) {
    await expect(this.prompt()).toHaveText(/\S/, LONG);
    await this.site.input.fill(sample.commands);
    const enteredAt = performance.now();
    await this.site.input.press('Enter');
    await expect(this.site.log).toContainText(sample.commands.trim().split('\n').at(-1) ?? '', LONG);
    await expect(this.prompt()).toHaveText(/\S/, LONG);
    const prompt = performance.now() - enteredAt;

    const expected = sample.isAccepted ? 'done' : sample.isWrong ? 'wrong' : 'open';
    const state = await this.stateOnceItIs(expected);
    const verdict = performance.now() - enteredAt;

    const outcome: Outcome = { step: id, commands: sample.commands };
    const said = (await reply(this.page).allTextContents()).join(' ');
    if (!sample.isAccepted) await this.page.waitForTimeout(STAYS_REFUSED);
    if (state !== expected || (await this.isDone()) !== sample.isAccepted) {
      outcome.difference = `it is ${await this.state()} instead of ${expected}: ${[said, ...this.warnings].join(' ')}`;
    } else if (sample.isAccepted && remarkIn(said) !== remarkIn(sample.remark)) {
      outcome.difference = `its remark is "${said}" instead of "${sample.remark}"`;
    } else if (!sample.takesTime) {
      outcome.times = { prompt, verdict };
    }
    this.outcomes.push(outcome);
  }

  /** Takes back the latest answer, if it has changed anything. */
  async undo(id: string) {
    if (!(await taskButton(this.page, 'Undo').isVisible())) return;

    await taskButton(this.page, 'Undo').click();
    await expect(taskButton(this.page, 'Undo')).toBeHidden(LONG);
    await this.arriveAt(id);
  }

  /** Leaves the step to the page, unless it is done. */
  async finish() {
    if (await this.isDone()) return;

    await taskButton(this.page, 'Do it for me').click();
    expect(await this.stateOnceItIs('done', LONG.timeout), await taskBar(this.page).innerText()).toBe('done');
  }

  /** Reloads the page at the beginning of a step, which has to look as it did. */
  async reload(id: string) {
    await this.page.reload();
    await this.arriveAt(id);
    await this.site.answers();

    await expect(this.page.getByText(/different result/)).toBeHidden();
    await expect(taskButton(this.page, 'Undo')).toBeHidden();
  }

  /** Waits for a state, and lets time pass quickly where the card offers that. Returns the state at the end. */
  private async stateOnceItIs(expected: string, timeout = 60_000): Promise<string> {
    const deadline = performance.now() + timeout;
    for (;;) {
      const state = await this.state();
      if (state === expected || state === 'done' || performance.now() > deadline) return state;

      // The button turns into Next at any moment, so it is read and pressed in one task of the page.
      await taskButton(this.page, 'Fast-forward').evaluateAll((buttons: HTMLElement[]) => {
        buttons.find((button) => button.textContent?.includes('Fast-forward'))?.click();
      });
      await this.page.waitForTimeout(50);
    }
  }

  private async state(): Promise<string> {
    return (await taskBar(this.page).getAttribute('data-state')) ?? 'missing';
  }

  private async isDone(): Promise<boolean> {
    return (await this.state()) === 'done';
  }

  private prompt() {
    return this.page.locator('.console-line .prompt');
  }
}

/** The sentence on what an answer has done beyond the solution, as the card shows it. */
function remarkIn(text: string): string | undefined {
  return /Unlike the solution.*?\.(?= |$)/.exec(text.replaceAll('`', ''))?.[0];
}
