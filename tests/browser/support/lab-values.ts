// A lab can draw its values, so a test reads them from the page, as a learner does.
import type { Page } from '@playwright/test';

/** The value of a placeholder in the open lab. */
export async function drawnValue(page: Page, name: string): Promise<string | null> {
  return page.locator(`.lab-page [data-value=${name}]`).first().textContent();
}

/** The command that reaches a goal of the lab `first-steps`. */
export async function putSetting(page: Page, name: 'currency' | 'retries'): Promise<string> {
  return `etcdctl put /pay/${name} ${await drawnValue(page, name)}`;
}
