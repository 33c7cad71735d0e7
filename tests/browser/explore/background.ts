// What a page does by itself: it reads the messages of its cluster, and it has timers. Both wait while a press is
// unanswered, so whatever changes comes from that press. This runs in the browser, and can use nothing outside itself.

type Start = (call: () => void, delay?: number) => unknown;

export function makeBackground() {
  const startTimer: Start = setTimeout.bind(window);
  const startInterval: Start = setInterval.bind(window);
  const stopTimer = clearTimeout.bind(window);
  /** The calls that are due, by their timer or message. */
  const waiting = new Map<unknown, () => void>();
  let isHeld = false;
  /** The timers that the press has started; `undefined` until it begins. */
  let ownTimers: Set<unknown> | undefined;

  /** Called once, before the first timer or message that the press has not started. */
  let onResume: (() => void) | undefined;

  const mustWait = () => isHeld || waiting.size > 0;

  function resume() {
    const call = onResume;
    onResume = undefined;
    call?.();
  }

  /** Each call gets a task of its own, as it would have had. */
  function catchUp() {
    const [first] = waiting;
    if (isHeld || !first) return;

    waiting.delete(first[0]);
    startTimer(catchUp);
    resume();
    first[1]();
  }

  function release() {
    if (isHeld) startTimer(catchUp);
    isHeld = false;
    ownTimers = undefined;
  }

  const holding = (start: Start) => (handler: (...values: unknown[]) => void, delay?: number, ...values: unknown[]) => {
    const call = () => handler(...values);
    const fire = () => {
      if (ownTimers?.has(id)) return call();
      if (mustWait()) return void waiting.set(id, call);
      resume();
      call();
    };
    const id = start(fire, delay);
    ownTimers?.add(id);
    return id;
  };
  const stop = (id?: number) => {
    waiting.delete(id);
    stopTimer(id);
  };

  /** A press that reaches the cluster needs its messages for an answer. */
  class HeldWorker extends Worker {
    constructor(address: string | URL, options?: WorkerOptions) {
      super(address, options);
      this.addEventListener('message', (event) => {
        if (!event.isTrusted) return;
        if (!mustWait()) return resume();
        event.stopImmediatePropagation();
        waiting.set(event, () => this.dispatchEvent(new MessageEvent('message', { data: event.data })));
      });
    }

    override postMessage(message: unknown) {
      if (ownTimers) release();
      super.postMessage(message);
    }
  }

  Object.assign(window, { setTimeout: holding(startTimer), setInterval: holding(startInterval), clearTimeout: stop, clearInterval: stop, Worker: HeldWorker });
  addEventListener('pointerdown', () => (ownTimers = isHeld ? new Set() : undefined), true);

  return {
    /** `beforeResuming` still sees the page as only the press has changed it. */
    hold(beforeResuming: () => void) {
      isHeld = true;
      onResume = beforeResuming;
    },
    release,
    nextFrame: () => new Promise<void>((done) => requestAnimationFrame(() => startTimer(done))),
  };
}
