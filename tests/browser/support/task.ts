// The task bar, which every kind of exercise has.
import { expect, type FrameLocator, type Locator, type Page } from '@playwright/test';

export type TaskState = 'open' | 'wrong' | 'waiting' | 'done';

/** The bar that is shown. */
export function taskBar(page: Page | FrameLocator): Locator {
  return page.getByRole('region', { name: 'Your task' });
}

/** Its button with exactly this name. */
export function taskButton(page: Page | FrameLocator, name: string): Locator {
  return taskBar(page).getByRole('button', { name, exact: true });
}

/** Waits until the task has a state. */
export async function expectTask(page: Page, state: TaskState, timeout = 60_000) {
  await expect(taskBar(page)).toHaveAttribute('data-state', state, { timeout });
}

/** The verdict, or what the exercise is waiting for. */
export function reply(page: Page | FrameLocator): Locator {
  return taskBar(page).locator('.task-reply');
}

/** Waits until the cluster of an unsolved lab is prepared. */
export async function labIsReady(page: Page | FrameLocator) {
  await expect(taskButton(page, 'Check')).toBeVisible({ timeout: 120_000 });
}
