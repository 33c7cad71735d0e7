// Opens a dropped Killercoda or Katacoda folder. Like any foreign lab, it runs in a frame that stores nothing. The frame asks
// for its files (src/pages/author/folder.rs).

/** @typedef {import('./bytes.js').Bytes} Bytes */

/** More of `index.json` than a lab may have, in bytes. */
const INDEX_MAX = 300 << 10;

/** The path of the file that describes a scenario. */
export const INDEX = /^([^/]+\/)?index\.json$/;

/** @param {Bytes} index */
export const describesScenario = (index) => /"details"[^]*"(steps|intro)"/.test(new TextDecoder().decode(index.subarray(0, INDEX_MAX)));

/**
 * @template {keyof HTMLElementTagNameMap} Tag
 * @param {Element} parent
 * @param {Tag} tag
 * @param {Partial<HTMLElementTagNameMap[Tag]>} properties
 */
const add = (parent, tag, properties) => parent.appendChild(Object.assign(document.createElement(tag), properties));

/**
 * Resolves to true when the visitor closes the scenario, and to false if these are ordinary files, or are wanted as such.
 * @param {Map<string, Bytes>} files
 * @returns {Promise<boolean>}
 */
export async function openScenario(files) {
  const [path, index] = [...files].find(([name]) => INDEX.test(name)) ?? [];
  if (!path || !index || !describesScenario(index)) return false;
  const folder = path.slice(0, -'index.json'.length);
  const lab = btoa(Array.from(index.subarray(0, INDEX_MAX), (byte) => String.fromCharCode(byte)).join('')).replace(/[+/=]/g, (sign) => ({ '+': '-', '/': '_' })[sign] ?? '');

  const dialog = add(document.body, 'dialog', { className: 'dropped-scenario', ariaLabel: 'The dropped scenario' });
  const bar = add(dialog, 'div', { className: 'pane-bar' });
  add(bar, 'strong', { textContent: folder.slice(0, -1) || 'Scenario' });
  add(bar, 'button', { className: 'button small', textContent: 'Copy its files instead', onclick: () => dialog.close('files') });
  add(bar, 'button', { className: 'button small', textContent: 'Close', ariaLabel: 'Close the scenario', onclick: () => dialog.close() });
  const src = `embed.htm?page=labs/foreign&folder&theme=${document.documentElement.dataset.theme ?? 'auto'}#lab=${lab}`;
  const frame = add(dialog, 'iframe', { title: 'The running scenario', allow: 'clipboard-write; fullscreen', src });

  /** @param {MessageEvent} event */
  const answer = ({ source, data, ports: [port] }) => {
    if (source !== frame.contentWindow || !port) return;
    const assets = [...files.keys()].filter((name) => name.startsWith(`${folder}assets/`));
    if (data.type === 'kubarium-list') port.postMessage({ names: assets.map((name) => name.slice(folder.length)) });
    else port.postMessage({ bytes: files.get(folder + data.path)?.slice(), error: 'the folder has no such file' });
  };
  addEventListener('message', answer);
  dialog.showModal();
  frame.focus();
  await new Promise((closed) => dialog.addEventListener('close', closed));
  removeEventListener('message', answer);
  dialog.remove();
  return dialog.returnValue !== 'files';
}
