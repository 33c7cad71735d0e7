// `cargo xtask bench stutter`: the longest task of the page's main thread under load.
import { LOADS } from '../support/loads';
import { expect, test } from '../support/site';
import { tasksOf } from '../support/thread-times';

const GOAL_MS = 50;

for (const load of LOADS) {
  test(`the longest task while ${load.name}`, async ({ site, page, browser }) => {
    test.setTimeout(400_000);
    await load.prepare(site, page);

    const tasks = await tasksOf(browser, page, () => load.run(site, page));
    expect(tasks.length).toBeGreaterThan(100);
    console.log(`${tasks.length} tasks, the longest of ${tasks[0]?.toFixed(1)} ms; the goal is ${GOAL_MS} ms`);
  });
}
