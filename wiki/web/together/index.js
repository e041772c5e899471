// Writing together. This is the entry of its bundle, which the editor loads only once somebody else edits the page.
// It offers a session, and begins or joins one.
//
//   client.js, changes.js, undo.js   the text and its changes; they need no browser
//   session.js, stream.js            talk to the node
//   binding.js, screen.js, draft.js  connect that to the editor, its bars and its drafts
/* global button, drafts, editedPage, element, fieldOf, partOf, post, showBar, whyFailed */
import { unpack } from "./changes.js";
import { Client } from "./client.js";
import { leftDrafts } from "./draft.js";
import { Screen } from "./screen.js";
import { ask } from "./stream.js";

/** @import { Seat } from "./stream.js" */
/** @typedef {{id: string, name: string, refused: boolean}} Invitation */
/** @typedef {{active: boolean, may_activate: boolean, has_accounts: boolean, session?: string, invitations: Invitation[] | null}} Offers */

export class Offer {
  /**
   * @param {HTMLFormElement} form
   * @param {Writing} writing
   */
  constructor(form, writing) {
    this.form = form;
    this.writing = writing;
    this.page = editedPage();
    /** The ID of this tab's open invitation. */
    this.invited = "";
    /** The session that the writer has chosen not to join. */
    this.declined = "";
    /** Whether the bar says what has happened, rather than what is offered. */
    this.isNote = false;
    this.isBusy = false;
    this.refreshes = 0;
    this.button = button(tr("Write together"), () => this.run(() => this.invite()));
    this.resumed = this.resume();
  }

  get isShared() {
    return "shared" in this.form.dataset;
  }

  /** @param {() => Promise<unknown>} act */
  async run(act) {
    if (this.isBusy) return;
    this.isBusy = true;
    await act().finally(() => { this.isBusy = false; });
  }

  /**
   * @template Body
   * @param {string} route
   * @param {object} [more]
   * @returns {Promise<{response: Response | null, body?: Body, detail?: string}>}
   */
  ask(route, more) {
    return ask(route, { page: this.page, name: fieldOf(this.form, "author").value, invitation: this.invited, ...more }, 200);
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
      else if (!this.isShared) await this.enter(draft.key, draft.ticket, Client.restore(draft.client));
    }
  }

  /** Shows what the node offers now. */
  async refresh() {
    const turn = ++this.refreshes;
    await this.resumed;
    if (this.isShared) return;
    partOf(this.form, "editors").append(this.button);
    /** @type {{body?: Offers}} */
    const { body } = await this.ask("offers");
    if (!body || turn !== this.refreshes || this.isShared || this.isBusy) return;
    const own = body.invitations?.find(({ id }) => id === this.invited);
    const theirs = body.invitations?.find(({ id, refused }) => id !== this.invited && !refused);
    if (body.session && this.invited) await this.run(() => this.join());
    else if (body.session && body.session !== this.declined) this.offerToJoin(body.session);
    else if (theirs && !body.session) this.offerToAccept(theirs);
    else if (this.invited && (!own || own.refused)) this.endInvitation(Boolean(own));
    else if (this.invited) this.offer(tr("Waiting for them to accept."));
    else if (!this.isNote) this.offer("");
  }

  /** @param {boolean} isRefused */
  endInvitation(isRefused) {
    this.note(isRefused ? tr("They prefer to edit alone. Your edits will be merged.") : tr("Nobody has accepted your invitation."));
    if (!isRefused) this.invited = "";
  }

  /** @param {string} session */
  offerToJoin(session) {
    const alone = button(tr("Edit alone"), () => {
      this.declined = session;
      this.offer("");
    });
    this.offer(tr("Others are writing this page together."), button(tr("Join"), () => this.run(() => this.join())), alone);
  }

  /** @param {Invitation} invitation */
  offerToAccept({ id, name }) {
    const words = tr("%s asks to write this page together. All who may edit it can then see your draft.", name === "anonymous" ? tr("Somebody") : name);
    const decline = button(tr("Decline"), () => {
      this.offer("");
      this.ask("refusals", { invitation: id });
    });
    this.offer(words, button(tr("Accept"), () => this.run(() => this.begin())), decline);
  }

  async invite() {
    /** @type {{response: Response | null, body?: Offers, detail?: string}} */
    const offers = await this.ask("offers");
    if (!offers.body) return this.fail(offers);
    if (offers.body.session) return this.join();
    if (!offers.body.active) return this.explainActivation(offers.body);
    /** @type {{response: Response | null, body?: Invitation, detail?: string}} */
    const made = await this.ask("invitations");
    if (!made.body) return this.fail(made);
    this.invited = made.body.id;
    this.offer(tr("Waiting for them to accept."));
  }

  /** @param {Offers} offers */
  explainActivation(offers) {
    const off = tr("Writing together is not switched on in this wiki.") + " ";
    const link = element("a", { className: "btn", href: "/-/together", target: "_blank", rel: "noopener" }, tr("Switch it on"));
    if (offers.may_activate) this.note(off, link);
    else if (offers.has_accounts) this.note(off + tr("An admin can switch it on, in the settings of the wiki."));
    else this.note(off + tr("Whoever runs a node can switch it on, with the command %s.", "erwik together enable"));
  }

  /** The writer's draft becomes the first change, so it must build on the page as it is now. */
  async begin() {
    const { editor, draft } = this.writing;
    const conflict = tr("Your text conflicts with another edit. Save it first, then write together.");
    if (editor.hasMarkers()) return this.note(conflict);
    await draft.followSent();
    editor.lock(true);
    try {
      const base = fieldOf(this.form, "base").value.split(" ").filter(Boolean);
      /** @type {{response: Response | null, body?: Merged, detail?: string}} */
      const merged = await post("merge", { path: this.page, text: editor.text(), base }, AbortSignal.timeout(60000));
      if (!merged.body) return merged.response?.status === 409 ? this.note(conflict) : this.fail(merged);
      /** @type {{response: Response | null, body?: Seat, detail?: string}} */
      const begun = await this.ask("sessions", { page: merged.body.path, text: merged.body.text, base: merged.body.base });
      if (!begun.body) return this.fail(begun);
      const client = new Client(begun.body.text);
      client.edit(unpack(begun.body.changes, client.doc.length));
      if (merged.body.changes.length > 0) editor.apply(merged.body.changes);
      // The session's draft takes the place of the ordinary one, or a crash would leave the text twice.
      const { key } = draft.current();
      draft.handOver();
      await this.show(key, begun.body.ticket, client);
    } finally {
      editor.lock(false);
      editor.focus();
    }
  }

  async join() {
    this.offer(tr("Joining …"));
    /** @type {{response: Response | null, body?: Seat, detail?: string}} */
    const joined = await this.ask("tabs");
    this.invited = "";
    if (!joined.body) return this.fail(joined);
    await this.enter(drafts.newKey(), joined.body.ticket, new Client(joined.body.text));
    this.writing.editor.focus();
  }

  /**
   * Replaces the writer's text, which stays a draft of its own.
   * @param {string} key
   * @param {string} ticket
   * @param {Client} client
   */
  async enter(key, ticket, client) {
    const { draft, editor } = this.writing;
    const hasOwn = draft.isChanged();
    editor.lock(true);
    const isKept = !hasOwn || await draft.keep();
    editor.lock(false);
    if (!isKept) return this.note(tr("This browser cannot keep your own draft. Save it first, then write together."));
    draft.handOver();
    await this.show(key, ticket, client);
    const words = tr("What you wrote alone stays a separate draft. It is back when you edit this page alone again.");
    if (hasOwn) showBar(this.form, "restored", words, button(tr("Close"), () => showBar(this.form, "restored", "")));
  }

  /**
   * @param {string} key
   * @param {string} ticket
   * @param {Client} client
   */
  show(key, ticket, client) {
    return new Screen(this.form, this.writing, { key, page: this.page, ticket, client }).session.keeper.keep();
  }
}
