// What the site has stored in the browser.
import type { Page } from '@playwright/test';

/** The bytes of a table of its database, as text in which you can look for a word. */
export function storedText(page: Page, table: string): Promise<string> {
  return page.evaluate(async (table) => {
    if (!(await indexedDB.databases()).some(({ name }) => name === 'kubarium')) return '';

    const done = <T>(request: IDBRequest<T>) => new Promise<T>((resolve) => (request.onsuccess = () => resolve(request.result)));
    const database = await done(indexedDB.open('kubarium'));
    const values = await done(database.transaction(table).objectStore(table).getAll());
    database.close();
    return values.map((value) => new TextDecoder().decode(value)).join();
  }, table);
}
