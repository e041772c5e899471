// Writing together. This is the entry of its bundle, which the editor loads only once there is a reason.
// It begins a session, or joins one.
//
//   client.js, changes.js, undo.js   the text and its changes; they need no browser
//   moves.js, narrow.js              keep a change to what it means, and keys with their block
//   correction.js                    keeps a correction whole
//   fence.js, lineend.js             keep code closed, and a sentence on its line
//   delay.js, merge.js, private.js   merge what was written apart from the others
//   session.js, stream.js            talk to the node
//   binding.js, screen.js, draft.js  connect that to the editor, its bars and its drafts
//   question.js, steady.js           ask about a clash, and keep the writer's line in place
//   newpage.js, carry.js             lead into a session while the writer types on
/* global button, drafts, editedPage, fieldOf, isSaving, namingOf, partOf, post, showBar, showError, whyFailed */
import { changesBetween, selectionAfter, sleep, wordEnded } from "./carry.js";
import { cross, listOf, unpack } from "./changes.js";
import { Client } from "./client.js";
import { leftDrafts } from "./draft.js";
import { createPage, namePage, savedPage } from "./newpage.js";
import { addDraft, offerDraft } from "./private.js";
import { Screen } from "./screen.js";
import { ask } from "./stream.js";

/** @import { Seat } from "./stream.js" */
/** @typedef {{session?: string}} Offers */

/** In milliseconds: how long, and in which steps, one waits for the session of whoever has just created the page. */
const creatorTime = 5000, creatorStep = 250;

export class Offer {
  /**
   * @param {HTMLFormElement} form
   * @param {Writing} writing
   * @param {Reopen} reopen
   */
  constructor(form, writing, reopen) {
    this.form = form;
    this.writing = writing;
    this.reopen = reopen;
    this.page = editedPage();
    /** The session that the writer has chosen not to join. */
    this.declined = "";
    /** Whether the bar says what has happened, rather than what is offered. */
    this.isNote = false;
    this.isMissing = "missing" in partOf(form, "together").dataset;
    this.refreshes = 0;
    this.resumed = namingOf(form) ? Promise.resolve() : this.resume();
  }

  get isBusy() {
    return "joining" in this.form.dataset;
  }

  get isShared() {
    return "shared" in this.form.dataset;
  }

  /** @param {() => Promise<unknown>} act */
  async run(act) {
    if (this.isBusy || isSaving(this.form)) return;
    this.form.dataset.joining = "";
    try {
      await this.resumed;
      if (!this.isShared) await act();
    } catch (error) {
      showError(this.form, error);
    } finally {
      delete this.form.dataset.joining;
    }
  }

  /**
   * @template Body
   * @param {string} route
   * @param {object} [more]
   * @returns {Promise<{response: Response | null, body?: Body, detail?: string}>}
   */
  ask(route, more) {
    return ask(route, { page: this.page, name: fieldOf(this.form, "author").value, ...more }, 200);
  }

  /** @param {string} words @param {...HTMLElement} buttons */
  offer(words, ...buttons) {
    const isSame = partOf(this.form, "together").firstElementChild?.textContent === words; // a new button would lose the click
    this.isNote = false;
    if (!isSame) showBar(this.form, "together", words, ...buttons);
  }

  /** @param {string} words @param {...HTMLElement} links */
  note(words, ...links) {
    this.offer(words, ...links, button(tr("Close"), () => this.offer("")));
    this.isNote = true;
  }

  /** @param {{response: Response | null, detail?: string}} failure */
  fail({ response, detail }) {
    this.note(tr("You cannot write together now: %s", whyFailed(response, detail)));
  }

  /** Goes on with a session's draft, unless all of it is safe elsewhere. */
  async resume() {
    for (const { draft, isOfTab } of (await leftDrafts(this.page)).sort((a, b) => Number(b.isOfTab) - Number(a.isOfTab))) {
      /** @type {{body?: {problem: string}}} */
      const { body } = !isOfTab && draft.client.queue.length === 0 ? await ask("commands", { ticket: draft.ticket, command: "release" }, 10) : {};
      if (body?.problem === "") await drafts.remove(draft.key);
      else if (!this.isShared) await this.enter(draft.key, draft.ticket, Client.restore(draft.client), draft.summary);
    }
  }

  /** Shows what the node offers now. */
  async refresh() {
    const turn = ++this.refreshes;
    await this.resumed;
    if (this.isShared) return;
    /** @type {{body?: Offers}} */
    const { body } = await this.ask("offers");
    if (!body || turn !== this.refreshes || this.isShared || this.isBusy) return;
    if (body.session && body.session !== this.declined) this.offerToJoin(body.session);
    else if (!this.isNote) this.offer("");
  }

  /** @param {string} session */
  offerToJoin(session) {
    const alone = button(tr("Edit alone"), () => {
      this.declined = session;
      this.writing.editor.focus();
      this.offer("");
    });
    this.offer(tr("Others are writing this page together."), button(tr("Join"), () => this.run(() => this.join())), alone);
  }

  /** Shares the writer's draft, in the page's session or in a new one. */
  share() {
    return this.run(async () => {
      await this.writing.ready();
      /** @type {{response: Response | null, body?: Offers, detail?: string}} */
      const offers = await this.ask("offers");
      if (!offers.body) return this.fail(offers);
      if (namingOf(this.form)) return this.shareUnnamed();
      if (this.isMissing) return offers.body.session ? this.join() : this.shareMissing();
      if (!offers.body.session) return this.begin();
      return this.writing.draft.isChanged() ? this.begin(() => this.joinWithDraft()) : this.join();
    });
  }

  async shareUnnamed() {
    const named = await namePage(this.form, this.writing, this.reopen);
    if (named) partOf(named, "write-together").click();
  }

  /** Only the creator of a page shares their draft at once. Anybody else has written theirs without knowing that text. */
  async shareMissing() {
    this.offer(tr("Saving …"));
    const page = await createPage(this.form);
    if (!page) return this.offer("");
    if (!page.isOwn) return page.text === "" && await this.hasSessionSoon() ? this.join() : this.beginWithSaved();
    this.isMissing = false;
    const session = (await this.begin())?.session;
    if (session?.client.doc.length && await session.isConfirmedSoon()) await session.command("save");
  }

  async hasSessionSoon() {
    for (const until = performance.now() + creatorTime; performance.now() < until; await sleep(creatorStep)) {
      /** @type {{body?: Offers}} */
      const { body } = await this.ask("offers");
      if (body?.session) return true;
    }
    return false;
  }

  beginWithSaved() {
    return this.join(async () => {
      const page = await savedPage();
      return page ? this.ask("sessions", { text: page.text, base: page.heads }) : { response: null };
    });
  }

  /**
   * Joins for a writer who has just opened the editor. Once they have typed, the text is not replaced under their hands.
   * @param {() => boolean} hasTyped
   */
  async joinUnless(hasTyped) {
    await this.run(async () => {
      const { body } = await this.askForSeat();
      if (body && !hasTyped()) await this.sit(body);
    });
    await this.refresh();
  }

  /**
   * The writer's draft becomes the first change, so it must build on the page as it is now.
   * @param {() => unknown} onConflict
   */
  async begin(onConflict = () => this.note(tr("Your text conflicts with another edit. Save it first, then write together."))) {
    const { editor, draft } = this.writing;
    const giveUp = async (/** @type {{response: Response | null}} */ failure) => {
      if (failure.response?.status === 409) await onConflict();
      else this.fail(failure);
      return undefined;
    };
    if (editor.hasMarkers()) return void await onConflict();
    await draft.followSent();
    const text = editor.text(), base = fieldOf(this.form, "base").value.split(" ").filter(Boolean);
    /** @type {{response: Response | null, body?: Merged, detail?: string}} */
    const merged = await post("merge", { path: this.page, text, base }, AbortSignal.timeout(60000));
    if (!merged.body) return giveUp(merged);
    /** @type {{response: Response | null, body?: Seat, detail?: string}} */
    const begun = await this.ask("sessions", { page: merged.body.path, text: merged.body.text, base: merged.body.base });
    if (!begun.body) return giveUp(begun);
    const client = new Client(begun.body.text);
    client.edit(unpack(begun.body.changes, client.doc.length));
    return this.enterWithKeys(begun.body.ticket, client, text);
  }

  /**
   * Shows the client's text, with what the writer has typed since they asked for it.
   * @param {string} ticket
   * @param {Client} client
   * @param {string} before is the editor's text of that moment.
   */
  async enterWithKeys(ticket, client, before) {
    const { editor, draft } = this.writing;
    await wordEnded(editor);
    if (isSaving(this.form) || !this.form.isConnected) return undefined; // the writer has pressed Save meanwhile
    const { own, theirs } = cross(changesBetween(before, editor.text()), changesBetween(before, client.doc.toString()));
    client.edit(own);
    if (!theirs.empty) editor.apply(listOf(theirs));
    // The session's draft takes the place of the ordinary one, or a crash would leave the text twice.
    const { key } = draft.current();
    draft.handOver();
    const screen = this.show(key, ticket, client);
    await screen.session.keeper.keep();
    return screen;
  }

  /** @returns {Promise<{response: Response | null, body?: Seat, detail?: string}>} */
  askForSeat() {
    this.offer(tr("Joining …"));
    return this.ask("tabs");
  }

  /** @param {Seat} seat */
  sit({ ticket, text }) {
    return this.enter(drafts.newKey(), ticket, new Client(text));
  }

  /** Keys that are typed on the way go to the writer's private draft if there is one, and otherwise to the shared text. */
  async join(askForSeat = () => this.askForSeat()) {
    const { editor, draft } = this.writing;
    const { key, text } = draft.current(), hadDraft = draft.isChanged();
    editor.focus();
    const { body, ...failure } = await askForSeat();
    if (!body) return void this.fail(failure);
    if (this.isMissing) fieldOf(this.form, "base").value = ""; // the draft is no edit of the others' text
    const hasOnlyKeys = !hadDraft && draft.isChanged() && draft.current().key === key;
    return hasOnlyKeys ? this.enterWithKeys(body.ticket, new Client(body.text), text) : this.sit(body);
  }

  /** Stores the writer's draft up to its last key, and reports whether that has worked. */
  async keepOwnDraft() {
    const { draft, editor } = this.writing;
    for (let kept; draft.isChanged() && kept !== editor.text();) {
      await wordEnded(editor);
      kept = editor.text();
      if (!await draft.keep()) return false;
    }
    return true;
  }

  async joinWithDraft() {
    const { key } = this.writing.draft.current();
    const screen = await this.join();
    const own = (await this.privateDrafts()).find((draft) => draft.key === key);
    if (screen && own) await addDraft(this.form, screen.session, own);
  }

  privateDrafts() {
    return drafts.of(this.page).catch(() => []);
  }

  /**
   * Replaces the writer's text, which stays a draft of its own.
   * @param {string} key
   * @param {string} ticket
   * @param {Client} client
   * @param {string} [summary]
   */
  async enter(key, ticket, client, summary) {
    const { draft, editor } = this.writing;
    if (!await this.keepOwnDraft()) return void this.note(tr("This browser cannot keep your own draft. Save it first, then write together."));
    draft.handOver();
    if (summary) fieldOf(this.form, "summary").value = summary;
    const shared = client.doc.toString();
    if (shared !== editor.text()) {
      const selection = selectionAfter(editor, changesBetween(editor.text(), shared), -1);
      editor.load(shared);
      editor.select(selection);
    }
    const screen = this.show(key, ticket, client);
    editor.focus();
    await screen.session.keeper.keep();
    const own = (await this.privateDrafts()).find(({ went }) => !went);
    if (own) offerDraft(this.form, screen.session, own, tr("What you wrote alone stays a separate draft. It is back when you edit this page alone again."));
    return screen;
  }

  /**
   * @param {string} key
   * @param {string} ticket
   * @param {Client} client
   */
  show(key, ticket, client) {
    const { editor } = this.writing;
    const screen = new Screen(this.form, this.writing, { key, page: this.page, ticket, client });
    const afterTitle = /^# .*\n+/.exec(editor.text())?.[0].length ?? 0;
    if (editor.selection().to === 0) editor.select({ from: afterTitle, to: afterTitle }); // a key before it would spoil it for all
    return screen;
  }
}
