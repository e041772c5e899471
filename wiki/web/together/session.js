// A tab in a session: it sends the writer's changes one at a time, and shows those of the others.
/* global fieldOf, tabStream */
import { Binding } from "./binding.js";
import { pack, unpack } from "./changes.js";
import { Client } from "./client.js";
import { Delay } from "./delay.js";
import { Keeper } from "./draft.js";
import { Merger } from "./merge.js";
import { Question } from "./question.js";
import { ask, listen } from "./stream.js";

/** @import { MergeResponse, Texts } from "./merge.js" */
/** @import { News, Problem, Seat } from "./stream.js" */
/** @typedef {{response: Response | null, detail?: string}} Failure */

/** In milliseconds. */
const time = {
  tick: 100,
  repeat: 2000, // an unconfirmed change, after the pause between changes
  reconnect: 1000,
  refused: 5000, // the next try after the node has ended the stream
  quiet: 800, // without a key, before the whole text is saved or merged
  composing: 15000, // for which a word of an input method holds up sending and hearing, without a key
  confirm: 12000, // that a command waits for the writer's changes
};
const mostBytes = 1 << 20;
/** So many events wait in a tab. Then it asks anew, and gets them as one. */
const mostHeld = 1000;

/** @param {number} ms */
const sleep = (ms) => new Promise((done) => setTimeout(done, ms));

/** @param {News[]} all */
const entriesOf = (all) => all.flatMap((news) => news.entries ?? []);

export class Session {
  /**
   * @param {HTMLFormElement} form
   * @param {PageEditor} editor
   * @param {{key: string, page: string, ticket: string, client: Client}} start
   * @param {() => void} onState hears of all that the bars show.
   */
  constructor(form, editor, { key, page, ticket, client }, onState) {
    this.editor = editor;
    this.summaryField = fieldOf(form, "summary");
    this.page = page;
    this.ticket = ticket;
    this.onState = onState;
    this.ended = new AbortController();
    this.stream = new AbortController();
    this.binding = new Binding(form, editor, client, () => this.edited(), this.ended.signal);
    this.keeper = new Keeper(key, () => this, this.ended.signal);
    this.merger = new Merger(new Question(form, editor));
    this.delay = new Delay();

    /** @type {News} The last that was shown. */
    this.news = {};
    /** @type {News[]} What waits for an input method, a correction, or a merge. */
    this.held = [];
    /** Whether the tab neither sends nor shows changes, because its text is being merged with the shared one. */
    this.isMerging = false;
    /** @type {News["end"] | "over"} Why the tab takes no part now. Once it is stranded, it never sends a change again. */
    this.end = undefined;
    /** @type {Failure | null} Why the text of a stranded tab is not saved, or a merge has failed. */
    this.failure = null;
    /** Whether it is stranded because the writer has given up waiting for the host. */
    this.isLeaving = false;
    this.isTooLong = false;
    /** Whether the tab has joined anew, and a conflict that has its text may still be open. */
    this.wasRescued = false;
    this.heardAt = this.editedAt = performance.now();
    /** Since when the oldest unconfirmed change has been waiting, and the oldest without a number. */
    this.waitsSince = this.pendingSince = client.isConfirmed ? Infinity : performance.now();
    this.sent = { seq: 0, at: -Infinity, selection: "", isUnderWay: false };
    /** Whether Save or the like is under way, which the host takes only from a tab with a stream. */
    this.isBusy = false;
    /** When the writer last gave such a command. All that they had typed by then counts as finished. */
    this.commandAt = -Infinity;
    this.isReleased = false;
    this.hasLatestStream = true;
    this.otherTabs = new BroadcastChannel("erwik streams");
    this.otherTabs.addEventListener("message", () => { this.hasLatestStream = false; });

    const ticks = setInterval(() => this.tick(), time.tick);
    this.ended.signal.addEventListener("abort", () => clearInterval(ticks));
    addEventListener("beforeunload", (event) => this.client.isConfirmed || event.preventDefault(), { signal: this.ended.signal });
    document.addEventListener("visibilitychange", () => this.tick(), { signal: this.ended.signal }); // timers may stop after it
    this.summaryField.addEventListener("input", () => this.keeper.keepSoon(), { signal: this.ended.signal });
    this.follow();
  }

  get summary() {
    return this.summaryField.value;
  }

  get client() {
    return this.binding.client;
  }

  /** Whether a word would be torn in two if the whole text were taken now. */
  get isTyping() {
    return this.editor.isComposing() || this.binding.correction.isOpen || performance.now() - this.editedAt < time.quiet;
  }

  /** Whether an input method is spelling a word. Some keyboards never end the last one, so this ends by itself. */
  get isSpelling() {
    return this.editor.isComposing() && performance.now() - this.editedAt < time.composing;
  }

  /** Whether the writer's last keys are no text yet. Then the tab neither sends them, nor shows the changes of others. */
  get isUnfinished() {
    return this.isSpelling || this.binding.correction.isOpen;
  }

  stop() {
    this.merger.close();
    this.ended.abort();
    this.stream.abort();
    this.otherTabs.close();
    this.editor.showCursors([]);
  }

  edited() {
    this.editedAt = performance.now();
    this.pendingSince = Math.min(this.pendingSince, this.editedAt);
    this.waitsSince = Math.min(this.waitsSince, this.editedAt);
    this.keeper.keepSoon();
    setTimeout(() => this.send());
  }

  tick() {
    this.binding.correction.closeIfDone(this.editor.selection(), document.hidden ? Infinity : performance.now());
    this.takeHeld();
    if (this.client.isConfirmed) this.waitsSince = this.pendingSince = Infinity; // the writer may have taken a key back
    if (this.isReleased) this.heardAt = performance.now(); // that silence was no failure
    this.isReleased = !this.needsStream();
    tabStream.update();
    this.send();
    this.onState();
  }

  /**
   * A hidden tab leaves its connection to the other tabs, once the host has all its changes. But nobody could join a
   * session without writers, so its last one stays until this browser needs a stream for another session.
   */
  needsStream() {
    if (!document.hidden || this.isBusy) return true;
    const isLastWriter = !this.news.writers?.some(({ own }) => !own);
    return !this.end && (!this.client.isConfirmed || isLastWriter && this.hasLatestStream);
  }

  follow() {
    if (this.ended.signal.aborted) return;
    this.stream.abort();
    this.stream = new AbortController();
    listen({
      resume: () => {
        this.held = []; // the ticket is that of the text before them
        this.hasLatestStream = true;
        this.otherTabs.postMessage("connecting");
        return this.ticket;
      },
      hear: (news) => this.hear(news),
      pause: () => this.end ? time.refused : time.reconnect,
      isWanted: () => this.needsStream(),
    }, this.stream.signal);
  }

  /** @param {News} news */
  hear(news) {
    this.heardAt = performance.now();
    this.noticeDelay();
    this.delay.heard(news, Date.now());
    this.end = news.end;
    if (news.end === "stranded") this.rescue(false);
    if (!news.end) this.held.push(news);
    if (!news.end && this.held.length > mostHeld) this.follow();
    this.tick();
  }

  noticeDelay() {
    const waited = this.held.length > 0 ? 0 : performance.now() - this.waitsSince; // what is held may confirm them
    if (this.delay.isLate(waited, Date.now())) this.client.markLate();
  }

  /** A change by another writer would end the word of an input method, or mix with a correction, so it waits for those. */
  takeHeld() {
    if (this.isMerging || this.held.length === 0) return;
    if (this.mustMerge()) return void this.merge();
    while (this.held.length > 0 && !this.stream.signal.aborted) {
      const [news] = this.held;
      if (this.isUnfinished && news.entries?.some(({ seq, changes }) => !seq && changes.length > 0)) return;
      this.held.shift();
      this.take(news);
    }
  }

  mustMerge() {
    return !this.stream.signal.aborted && this.client.mustMerge(entriesOf(this.held));
  }

  /** Merges the unconfirmed changes with the held ones as saves are merged, once the writer pauses. */
  merge() {
    return this.mergeWhile(() => this.mustMerge(), () => this.tryMerge());
  }

  /**
   * Repeats an attempt to merge in the writer's pauses.
   * @param {() => boolean} isNeeded
   * @param {() => Promise<unknown>} attempt
   */
  async mergeWhile(isNeeded, attempt) {
    this.isMerging = true;
    while (isNeeded()) {
      if (this.isTyping || !this.merger.isDue(performance.now())) await sleep(time.tick);
      else await attempt();
    }
    this.merger.close();
    this.isMerging = false;
  }

  async tryMerge() {
    const { client } = this, { doc } = client;
    const batch = [...this.held], entries = entriesOf(batch);
    const merged = await this.mergeTexts(client.textsToMerge(entries));
    if (!merged) return;
    this.failure = merged.body ? null : merged;
    if (!merged.body) return sleep(time.refused);
    this.merger.close();
    client.takeMerged(entries, merged.body.from_shared);
    this.binding.show(unpack(merged.body.from_own, doc.length));
    this.waitsSince = this.pendingSince = performance.now();
    this.take({ ...batch.at(-1), entries: [], ticket: batch.findLast((news) => news.ticket)?.ticket });
    const hasReconnected = this.held[0] !== batch[0]; // with the old ticket, so that the entries come again
    this.held = hasReconnected ? [] : this.held.slice(batch.length);
    if (hasReconnected) this.follow();
    await this.keeper.keep();
  }

  /**
   * Returns null while an answer is missing, and if the writer has typed or left meanwhile.
   * @param {Texts} texts
   */
  async mergeTexts(texts) {
    const { doc } = this.client;
    const merged = await this.merger.attempt(this.ticket, texts, performance.now());
    return this.client.doc === doc && !this.stream.signal.aborted ? merged : null;
  }

  /**
   * Merges a private draft into the text, as a change of the writer. It reports whether that has worked.
   * @param {{base: string, own: string}} texts
   */
  async add(texts) {
    if (this.isMerging) return false;
    let merged = /** @type {MergeResponse | null} */ (null);
    await this.mergeWhile(() => !merged && !this.stream.signal.aborted, async () => {
      merged = await this.mergeTexts({ ...texts, shared: this.client.doc.toString() });
    });
    if (!merged?.body) return false;
    const changes = unpack(merged.body.from_shared, this.client.doc.length);
    this.binding.record(changes);
    this.client.markLate();
    this.binding.show(changes);
    return true;
  }

  /** @param {News} news */
  take(news) {
    const waited = this.client.queue.length;
    this.binding.hear(news.entries ?? []);
    if (this.client.queue.length < waited) {
      this.delay.confirmed(Math.max(0, performance.now() - this.waitsSince));
      this.waitsSince = this.client.queue.length > 0 ? performance.now() : this.pendingSince;
    }
    this.page = news.page ?? this.page;
    this.ticket = news.ticket ?? this.ticket;
    if (this.news.problem && !news.problem) this.wasRescued = false;
    this.news = news;
    if (news.ticket) this.keeper.keepSoon();
    const others = (news.writers ?? []).filter(({ own, head }) => !own && head >= 0);
    this.binding.cursors = others.map(({ head }) => head);
    this.editor.showCursors(others.map(({ tab, name, head }) => ({ id: tab, name, at: this.client.placeOf(head) })));
  }

  /** Sends the next change, or else the selection if the others have another. */
  async send() {
    const { client, sent } = this;
    const own = this.news.writers?.find((writer) => writer.own);
    const waited = performance.now() - sent.at, pause = this.news.pause ?? time.tick;
    if (!own || this.end || this.isReleased || this.ended.signal.aborted || this.news.problem === "away" || sent.isUnderWay || waited < pause) return;
    if (this.isMerging) return;
    this.noticeDelay();
    if (client.queue.length === 0) {
      if (this.isUnfinished && this.waitsSince > this.commandAt) return this.holdBack();
      this.binding.endLastLine();
      this.isTooLong = 3 * client.doc.length > mostBytes && new Blob([client.doc.toString()]).size > mostBytes;
      if (this.isTooLong) return;
      this.pendingSince = Infinity;
    }
    const change = client.next();
    const { from, to } = this.editor.selection();
    if (change && (change.seq !== sent.seq || waited > pause + time.repeat)) {
      sent.seq = change.seq;
      await this.post({ seq: change.seq, changes: pack(change.changes), late: client.isLate || undefined });
    } else if (!change && own.head !== to && sent.selection !== `${own.head} ${to}`) {
      sent.selection = `${own.head} ${to}`;
      await this.post({ selection: [from, to] });
    }
  }

  /** The time that choosing a word takes is no delay of the line, so it leads to neither a warning nor a merge. */
  holdBack() {
    if (this.isSpelling && !this.client.isConfirmed) this.waitsSince = this.pendingSince = performance.now();
  }

  /** @param {object} request */
  async post(request) {
    Object.assign(this.sent, { at: performance.now(), isUnderWay: true });
    await ask("changes", { ticket: this.ticket, ...request }, 10); // only an entry confirms it
    this.sent.isUnderWay = false;
  }

  /** Waits until the host has all that the writer has typed so far, and reports whether it does. */
  async isConfirmedSoon() {
    this.binding.correction.close();
    const now = this.commandAt = performance.now();
    const isWaiting = () => this.waitsSince <= now && !this.client.isConfirmed;
    while (isWaiting() && !this.end && this.news.problem !== "away" && performance.now() - now < time.confirm) await sleep(20);
    return !isWaiting() && !this.end;
  }

  /**
   * @param {"save" | "unite" | "done" | "take_over"} command
   * @returns {Promise<Failure & {body?: {problem: Problem}}>}
   */
  command(command) {
    return ask("commands", { ticket: this.ticket, command, summary: this.summary }, 60);
  }

  /**
   * Has the host save, and take the tab out of the session. A writer who types meanwhile enters it again, and leaves at
   * their next pause. The result is nothing if the host lacks changes, or has not answered.
   */
  async saveAndLeave() {
    while (await this.isConfirmedSoon()) {
      const problem = (await this.command("done")).body?.problem;
      if (problem !== "" || this.client.isConfirmed) return problem;
      this.follow();
      while (this.isTyping) await sleep(time.tick);
    }
    return undefined;
  }

  /**
   * Has the node save the whole text, because the session cannot take this tab's changes. It tries until that works.
   * The tab then joins anew, unless it leaves or the session is over.
   * @param {boolean} leaves
   */
  async rescue(leaves) {
    if (this.stream.signal.aborted) return;
    this.stream.abort();
    this.merger.close();
    this.end = "stranded";
    this.isLeaving = leaves;
    while (!this.ended.signal.aborted) {
      if (this.isTyping) {
        await sleep(time.tick);
        continue;
      }
      const { ticket, client, summary } = this;
      const request = { ticket, seq: client.freeze(), text: this.binding.watch(), confirmed: client.confirmed.toString(), summary, leaves };
      /** @type {Failure & {body?: {erased?: boolean, seat?: Seat}}} */
      const { body, ...failure } = await ask("drafts", request, 30);
      this.failure = body ? null : failure;
      if (body?.seat) return this.rejoin(body.seat);
      if (body && (body.erased || this.client.pending.empty)) {
        this.end = body.erased ? "erased" : "over";
        return this.onState();
      }
      if (!body) await sleep(time.refused);
    }
  }

  /** @param {Seat} seat */
  rejoin({ ticket, text, changes }) {
    this.binding.moveTo(new Client(text), changes);
    this.ticket = ticket;
    this.news = {};
    this.held = [];
    this.end = undefined;
    this.wasRescued = changes.some(([from, to]) => from < to); // some of the writer's text has left the screen
    this.sent.seq = 0;
    this.heardAt = performance.now();
    this.waitsSince = this.pendingSince = this.client.isConfirmed ? Infinity : performance.now();
    this.keeper.keep();
    this.follow();
  }
}
