// Screenshots side by side, on pages that are small enough to read.
import type { Browser } from '@playwright/test';

export interface Shot {
  caption: string;
  png: Buffer;
  flaws: string[];
}

const ROWS = 3;

/** Saves `PATH-1.png`, `PATH-2.png`, and so on. */
export async function saveSheets(browser: Browser, shots: Shot[], columns: number, path: string) {
  const page = await browser.newPage({ viewport: { width: 1200, height: 100 } });
  const perSheet = columns * ROWS;

  for (let first = 0; first < shots.length; first += perSheet) {
    const cells = shots.slice(first, first + perSheet).map(({ caption, png, flaws }) => ({ caption, flaws, data: png.toString('base64') }));
    await page.setContent(`<!doctype html><body style="background: white; display: grid; grid-template-columns: repeat(${columns}, minmax(0, 1fr)); gap: 8px">`);
    await page.evaluate(async (cells) => {
      for (const { caption, flaws, data } of cells) {
        const image = new Image();
        image.src = `data:image/png;base64,${data}`;
        image.style.cssText = 'width: 100%; outline: 1px solid';
        await image.decode();

        const cell = document.createElement('div');
        cell.style.cssText = `font: 12px sans-serif; overflow-wrap: anywhere; color: ${flaws.length > 0 ? 'red' : 'black'}`;
        cell.append(caption, image, flaws.slice(0, 2).join('; '));
        document.body.append(cell);
      }
    }, cells);
    await page.screenshot({ path: `${path}-${first / perSheet + 1}.png`, fullPage: true });
  }
  await page.close();
}
