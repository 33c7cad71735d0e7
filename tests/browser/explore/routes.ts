// The two ways through the site: a sweep tries each kind of control, and a walk combines them at random.
import { createHash } from 'node:crypto';
import type { Control } from './eyes';
import type { Action, Visitor } from './visitor';

export const SCREENS = {
  laptop: { viewport: { width: 1366, height: 650 }, hasTouch: false },
  phone: { viewport: { width: 390, height: 664 }, hasTouch: true },
  zoomed: { viewport: { width: 720, height: 400 }, hasTouch: false },
};

const COMMANDS = ['kubectl get pods', 'kubectl run db --image=redis', 'kubectl get pdos', 'etcdctl put color blue', 'etcdctl get color', 'why', 'exit'];
/** These keep running. */
const PROGRAMS = ['kubectl get pods --watch', 'etcdctl watch color', 'ssh localhost', 'vi notes.txt'];
const KEYS = ['Escape', 'Escape', 'Escape', 'Tab', 'Shift+Tab', 'Enter', 'ArrowRight', 'ArrowUp', 'Control+c', 'Control+k'];
/** After one command, each key of a phone's row has something to do in this order. */
const KEY_ROW = ['Up', 'Left', 'Right', 'Down', 'Tab', 'Pipe', 'Minus', 'Slash', 'Colon', 'Escape', 'Control', 'Control'];

async function pressKeyRow(visitor: Visitor) {
  for (const name of KEY_ROW) {
    const key = visitor.controls.find((control) => control.place === 'keys' && control.name === name);
    if (key) await visitor.act({ press: key });
  }
}

/** Presses each kind of control on a page, and then each kind that this has revealed, as far as `isWanted` accepts them. */
export async function sweep(visitor: Visitor, path: string, isWanted: (control: Control, opener?: Control) => boolean) {
  const { page } = visitor;
  await visitor.act({ open: path });
  await visitor.act({ type: 'echo hello' });
  await pressKeyRow(visitor);
  const home = new URL(page.url()).pathname;
  const isAway = () => new URL(page.url()).pathname !== home;

  const seen = new Set<string>();
  const takeNew = () => visitor.controls.filter(({ kind, place }) => place !== 'keys' && !seen.has(kind) && seen.add(kind));
  const leave = async () => {
    if (isAway()) await visitor.act({ browser: 'back' });
    for (let open = await page.evaluate(() => eyes.countLayers()); open > 0; open -= 1) await visitor.act({ key: 'Escape' });
  };
  const press = async (control: Control) => {
    if (await visitor.act({ press: control })) return true;
    await visitor.act({ open: path });
    return visitor.act({ press: control });
  };

  const missed: string[] = [];
  for (const control of takeNew()) {
    if (!isWanted(control)) continue;
    if (!(await press(control))) missed.push(control.kind);
    const revealed = isAway() ? [] : takeNew().filter((inner) => isWanted(inner, control));
    await leave();

    for (const inner of revealed) {
      if (!(await visitor.act({ press: inner }))) {
        await leave();
        if (!(await press(control)) || !(await visitor.act({ press: inner }))) missed.push(inner.kind);
      }
      if (isAway()) await leave();
    }
    await leave();
  }
  if (missed.length > 0) console.log(`${path}: gone before their turn: ${missed.join(', ')}`);
}

/** Does this many actions, which the seed chooses from those that are possible. */
export async function walk(visitor: Visitor, path: string, seed: string, length: number) {
  let draws = 0;
  const below = (limit: number) => createHash('sha256').update(`${seed} ${(draws += 1)}`).digest().readUInt32BE() % limit;
  const oneOf = <T>(choices: T[]) => choices[below(choices.length)];
  const pressed = new Set<string>();
  const firstSize = visitor.page.viewportSize() ?? SCREENS.laptop.viewport;

  const choose = (): Action => {
    const percent = below(100);
    if (percent < 1) return { browser: 'reload' };
    if (percent < 5) return { browser: 'back' };
    if (percent < 6) return { resize: oneOf(Object.values(SCREENS)).viewport };
    if (percent < 9) return { resize: firstSize };
    if (percent < 13) return { type: oneOf(PROGRAMS) };
    if (percent < 23) return { type: oneOf(COMMANDS) };
    if (percent < 38 || visitor.controls.length === 0) return { key: oneOf(KEYS) };

    // A kind that is still new goes first, because the header and the links would otherwise get most presses.
    const kinds = [...new Set(visitor.controls.map((control) => control.kind))];
    const kind = [oneOf(kinds), oneOf(kinds), oneOf(kinds)].find((kind) => !pressed.has(kind)) ?? oneOf(kinds);
    pressed.add(kind);
    const control = oneOf(visitor.controls.filter((control) => control.kind === kind));
    // A key can have nothing to do, such as Left at the start of a line.
    return { press: control, mayBeIgnored: control.place === 'keys' || control.kind.startsWith('drill-keys') };
  };

  await visitor.act({ open: path });
  while (visitor.actions.length < length) await visitor.act(choose());
}
