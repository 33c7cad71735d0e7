/** @typedef {{ label?: string, isSetup?: boolean, mistake?: string }} Role What the frame makes of a part of the page. */
/** @typedef {{ output: string, notices: string[], code?: number, command?: string, status?: string, started?: boolean, roles?: Role[] }} Result */
/** @typedef {(result: Result, stop: () => void) => void} Watch Gets what has arrived so far, and a way to press Ctrl-C. */
/** @typedef {(message: unknown, ports?: MessagePort[]) => void} Post */

/** The requests to one frame (src/pages/author/remote.rs), which wait until the frame listens. */
export class Requests {
  /** @type {Post | undefined} Sends a message to the frame, once that has loaded. */
  #post;
  #listens = false;
  /** @type {[object, MessagePort[]][]} */
  #unsent = [];
  /** @type {Set<(reason: string) => void>} The functions that reject the requests without a final answer. */
  #open = new Set();
  /** @type {string | undefined} Why no request can succeed any more. */
  #end;
  #count = 0;
  /** Called when a request begins or ends. */
  onchange = () => {};

  get isBusy() {
    return this.#open.size > 0;
  }

  /**
   * Takes the type of a message from the frame.
   * @param {string} type
   * @param {Post} post
   */
  hear(type, post) {
    if (type === 'kubarium-loaded') {
      if (this.#listens) this.#open.forEach((fail) => fail('The frame was reloaded.'));
      this.#post = post;
      this.#listens = false;
    }
    this.#listens ||= type === 'kubarium-listening';
    this.#send();
  }

  #send() {
    if (this.#listens) this.#unsent.splice(0).forEach(([message, ports]) => this.#post?.(message, ports));
    else if (this.#unsent.length > 0) this.#post?.('listen');
  }

  /**
   * @param {object} message
   * @param {MessagePort[]} ports
   */
  tell(message, ports = []) {
    this.#unsent.push([{ version: 1, ...message }, ports]);
    this.#send();
  }

  /**
   * @param {object} message
   * @param {Watch} [watch]
   * @returns {Promise<Result>}
   */
  ask(message, watch) {
    if (this.#end) return Promise.reject(new Error(this.#end));
    const [{ port1, port2 }, id] = [new MessageChannel(), (this.#count += 1)];
    /** @type {Result} */
    const result = { output: '', notices: [] };
    return new Promise((resolve, reject) => {
      const close = () => {
        this.#open.delete(fail);
        port1.close();
        this.onchange();
      };
      /** @param {string} reason */
      const fail = (reason) => {
        close();
        reject(new Error(reason));
      };
      this.#open.add(fail);
      this.onchange();
      port1.onmessage = ({ data: { error, output, notice, prompted, ...rest } }) => {
        if (error) return fail(error);
        Object.assign(result, rest).output += output ?? '';
        if (prompted) result.output = result.output.slice(0, result.output.lastIndexOf('\n') + 1);
        if (notice) result.notices.push(notice);
        if (result.code === undefined) return watch?.(result, () => this.tell({ type: 'kubarium-interrupt', id }));
        close();
        resolve(result);
      };
      this.tell({ id, ...message }, [port2]);
    });
  }

  /** @param {string} reason */
  end(reason) {
    this.#end ??= reason;
    this.#unsent = [];
    this.#open.forEach((fail) => fail(reason));
  }
}
