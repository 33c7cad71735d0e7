// Shows a panic of the site's wasm module (src/base/panic.rs), which cannot draw anything itself afterward.

/** The start of a long message says enough, and the report has to fit into the address of a new issue. */
const MESSAGE_LIMIT = 600;

/**
 * @template {Element} T
 * @param {ParentNode} root
 * @param {string} selector
 * @param {new () => T} type
 */
const find = (root, selector, type) => {
  const found = root.querySelector(selector);
  if (found instanceof type) return found;
  throw new Error(`index.html has no ${selector}`);
};

/**
 * Shows the first panic. Later ones are usually its consequences, and only appear in the browser's console.
 * @param {string} message
 * @param {string} place As `FILE:LINE:COLUMN`.
 * @param {string} version
 */
export const showPanic = (message, place, version) => {
  const banner = find(document, '#panicked', HTMLTemplateElement).content.firstElementChild;
  if (!banner) return;

  // The lines of crates/site/page/src/report.rs. The rest of the address is left out, because it can contain a session.
  const panic = `panicked at ${place}: ${message.slice(0, MESSAGE_LIMIT)}`;
  const report = `- Kubarium: ${version}\n- Page: ${location.pathname}\n- Panic: ${panic}\n`;
  find(banner, 'code', HTMLElement).textContent = panic;
  find(banner, 'textarea', HTMLTextAreaElement).value = report;
  find(banner, 'button', HTMLButtonElement).addEventListener('click', () => location.reload());

  const repository = document.querySelector('meta[name="kubarium-repository"]')?.getAttribute('content');
  const link = find(banner, 'a', HTMLAnchorElement);
  if (repository) link.href = `${repository.replace(/\/+$/, '')}/issues/new?body=${encodeURIComponent(report)}`;
  else link.replaceWith('Send it to the people who run this site.');

  // Either would cover the banner.
  for (const dialog of document.querySelectorAll('dialog')) dialog.close();
  if (document.fullscreenElement) document.exitFullscreen().catch(() => {});
  document.body.prepend(banner);
};
