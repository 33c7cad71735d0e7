// The task bar, which every kind of exercise has.
import { expect, type Locator, type Page } from '@playwright/test';

/** The bar that is shown. */
export function taskBar(page: Page): Locator {
  return page.getByRole('region', { name: 'Your task' });
}

/** Its button with exactly this name. */
export function taskButton(page: Page, name: string): Locator {
  return taskBar(page).getByRole('button', { name, exact: true });
}

/** Waits until the task has a state. */
export async function expectTask(page: Page, state: 'open' | 'wrong' | 'waiting' | 'done', timeout = 60_000) {
  await expect(taskBar(page)).toHaveAttribute('data-state', state, { timeout });
}
