// The task bar of labs, incidents, exams, trials and drills.
import type { FrameLocator, Locator, Page } from '@playwright/test';
import { expect } from './site';

export const taskBar = (page: Page | FrameLocator): Locator => page.getByRole('region', { name: 'Your task' });

/** The verdict, or what the exercise is waiting for. */
export const reply = (page: Page | FrameLocator): Locator => taskBar(page).locator('.task-reply');

/** Waits until the cluster of an unsolved lab is prepared. */
export async function labIsReady(page: Page | FrameLocator) {
  await expect(taskBar(page).getByRole('button', { name: 'Check', exact: true })).toBeVisible({ timeout: 120_000 });
}
