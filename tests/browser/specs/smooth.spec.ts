// The page stays responsive because its work does not grow with the cluster or the output. These tests count that work,
// so they do not depend on the speed of the machine. `cargo xtask bench stutter` measures its time.
import { LOADS } from '../support/loads';
import { expect, test } from '../support/site';

/** The most elements that one update may add or change. */
const UPDATE_LIMIT = 4_000;
/** The most elements that the page may have at any moment. */
const PAGE_LIMIT = 8_000;

/** Runs in the page, and returns counters that it keeps up to date. */
function countWork() {
  const work = { updates: 0, largestUpdate: 0, largestPage: 0 };

  const observer = new MutationObserver((mutations) => {
    const touched = new Set<Node>();
    for (const { target, addedNodes } of mutations) {
      touched.add(target);
      for (const added of addedNodes) {
        if (!(added instanceof Element)) continue;
        for (const element of [added, ...added.querySelectorAll('*')]) touched.add(element);
      }
    }

    work.updates += 1;
    work.largestUpdate = Math.max(work.largestUpdate, touched.size);
    work.largestPage = Math.max(work.largestPage, document.getElementsByTagName('*').length);
  });
  observer.observe(document.body, { subtree: true, childList: true, attributes: true, characterData: true });

  return work;
}

for (const load of LOADS) {
  test(`the page does bounded work while ${load.name}`, async ({ site, page }) => {
    test.setTimeout(400_000);
    await load.prepare(site, page);

    const counters = await page.evaluateHandle(countWork);
    await load.run(site, page);
    const work = await counters.jsonValue();
    console.log(work);

    expect(work.updates).toBeGreaterThan(0);
    expect(work.largestUpdate).toBeLessThan(UPDATE_LIMIT);
    expect(work.largestPage).toBeLessThan(PAGE_LIMIT);
  });
}
