// What the editor shows and does during a session: who writes, what is wrong, Save and Done.
/* global button, drafts, editedPage, element, fieldOf, localeOfPage, pagePath, partOf, say, showBar, showError, whyFailed */
import { avatarOf } from "../visual/view/avatar.js";
import { Session } from "./session.js";
import { keepLineSteady } from "./steady.js";
import { ask } from "./stream.js";

/** @import { Client } from "./client.js" */
/** @import { Failure } from "./session.js" */
/** @import { Problem } from "./stream.js" */
/** @typedef {[label: string, act: () => unknown]} Act */
/** @typedef {{words: string, action?: Act, other?: Act, help?: string, people?: {id: string, name: string}[]}} Notice */

/** After so many milliseconds without an answer, the bar says so, and later offers to go on without the host. */
const warnAfter = 4500, takeOverAfter = 30000;
const mostAvatars = 8;
const helpOnFailures = "/-/help/together#when-a-node-or-a-line-fails";
const unknownBase = "f".repeat(40);

/** @param {Problem} problem */
function explain(problem) {
  switch (problem) {
    case "conflict": return tr("The page also has another version, which does not merge with this text.");
    case "gone": return tr("This page was deleted or moved, so the text is no longer saved by itself. It stays in this browser. Save keeps it under the old name.");
    case "moved": return tr("This page has moved, and has other readers now. The text is no longer saved by itself. Save shows it to those readers.");
    case "rights": return tr("Nobody here may edit this page any more, so the text is not saved. It stays in this browser.");
    case "by_hand": return tr("The page also has another version, and somebody has to choose what to keep.");
    case "failed": return tr("The shared text cannot be stored at the moment.");
    default: return tr("The connection to the others is lost.");
  }
}

/** @param {Failure} failure */
function whyNotSaved({ response, detail }) {
  return response ? tr("Not saved: %s", whyFailed(response, detail)) : tr("Not saved yet: the connection is lost.");
}

export class Screen {
  /**
   * @param {HTMLFormElement} form
   * @param {Writing} writing
   * @param {{key: string, page: string, ticket: string, client: Client}} start
   */
  constructor(form, writing, start) {
    this.form = form;
    this.writing = writing;
    /** @type {Record<string, string>} The words that each bar has, so that a button is not replaced under the pointer. */
    this.shown = {};
    /** Whether the writer has tried to save while the open question waits. */
    this.isSaveRefused = false;
    /** What the status line has said about a failed command. It goes with the trouble that has caused it. */
    this.refusal = "";
    this.menu = this.newMenu();
    form.dataset.shared = ""; // the other scripts now neither save nor keep the text
    for (const bar of ["news", "restored", "unsaved"]) showBar(form, bar, "");
    this.session = new Session(form, writing.editor, start, () => this.update());

    const { signal } = this.session.ended;
    keepLineSteady(form, signal);
    const cancel = partOf(document, "cancel"), { textContent, className } = cancel;
    Object.assign(cancel, { textContent: tr("Done"), className: "btn go" });
    partOf(form, "write-together").hidden = true;
    signal.addEventListener("abort", () => Object.assign(cancel, { textContent, className }));
    cancel.addEventListener("click", (event) => this.take(event, () => this.leave()), { capture: true, signal });
    form.addEventListener("submit", (event) => {
      if (event.submitter?.getAttribute("value") !== "preview") this.take(event, () => this.save());
    }, { capture: true, signal });
    addEventListener("pageshow", (event) => event.persisted && location.reload());
  }

  /** @param {Event} event @param {() => Promise<unknown>} act */
  take(event, act) {
    event.preventDefault();
    event.stopImmediatePropagation();
    this.run(act);
  }

  /** @param {() => Promise<unknown>} act */
  async run(act) {
    if (this.session.isBusy) return;
    if (this.session.merger.question.isOpen) return this.insist();
    this.writing.editor.focus(); // or the button would take the keys until the answer comes
    this.session.isBusy = true;
    try {
      await act();
    } catch (error) {
      showError(this.form, error);
    }
    this.session.isBusy = false;
  }

  /** Leads to the open question. Whoever has saved with a key keeps the focus in the text. */
  insist() {
    this.isSaveRefused = true;
    if (!this.form.contains(document.activeElement)) this.session.merger.question.focus();
    this.update();
  }

  /** Returns the menu of what few writers need, since the node saves by itself, and Done is the way out. */
  newMenu() {
    /** @type {(label: string, act: () => unknown) => HTMLElement} */
    const entry = (label, act) => element("button", { type: "button", className: "link", onclick: act }, label);
    const summary = fieldOf(this.form, "summary"); // on a phone, it lies below the window
    const entries = element("div", {},
      entry(tr("Save"), () => this.run(() => this.save())),
      entry(summary.placeholder, () => summary.focus()),
      entry(tr("Edit alone"), () => this.editAlone()));
    const menu = element("details", { className: "more" }, element("summary", { className: "btn quiet" }, tr("More")), entries);
    menu.dataset.more = "";
    entries.addEventListener("click", () => { menu.open = false; });
    return menu;
  }

  /** @param {string} bar @param {Notice} notice */
  show(bar, { words, action, other, help, people }) {
    const shown = JSON.stringify([words, action?.[0], people]);
    if (this.shown[bar] === shown) return;
    this.shown[bar] = shown;
    showBar(this.form, bar, words, ...[action, other].flatMap((act) => act ? [button(...act)] : []));
    const row = partOf(this.form, bar);
    if (help) row.append(element("a", { href: help, target: "_blank", rel: "noopener" }, tr("Help")));
    row.classList.toggle("company", Boolean(people));
    if (!people) return;
    row.prepend(...people.slice(0, mostAvatars).map(avatarOf));
    row.append(this.menu);
  }

  update() {
    const { session } = this;
    if (session.ended.signal.aborted) return;
    if (session.end === "erased") return void this.goOnAlone(tr("A version of this page was erased, so the session has ended. Your text may hold what was erased: remove that before you save."));
    if (session.end === "over") return void this.finish();
    if (!session.merger.question.isOpen) this.isSaveRefused = false;
    this.show("together", session.end ? { words: "" } : this.company());
    const trouble = this.trouble(), hadTrouble = !partOf(this.form, "together-trouble").hidden;
    const isSettled = hadTrouble && (!trouble.words || session.wasRescued);
    if (isSettled && partOf(this.form, "draft").textContent === this.refusal) say(this.form, "");
    this.show("together-trouble", trouble);
  }

  /** @param {string} words */
  refuse(words) {
    this.refusal = words;
    say(this.form, words);
  }

  /** @returns {Notice} */
  company() {
    const { writers } = this.session.held.at(-1) ?? this.session.news; // only the text waits for a merge
    const others = writers?.filter(({ own }) => !own) ?? [];
    const people = others.map(({ tab, name }) => ({ id: tab, name: name === "anonymous" ? tr("Anonymous") : name }));
    const who = new Intl.ListFormat(document.documentElement.lang).format(new Set(people.map(({ name }) => name)));
    if (!who) return { words: tr("You are writing together. Nobody else is here now."), people };
    return { words: tr("You are writing together with %s.", who), people };
  }

  /** @returns {Notice} */
  trouble() {
    const { session } = this;
    const { problem, host, away = 0 } = session.news;
    const where = session.keeper.isKept ? tr("Your text is safe in this browser.") : tr("This browser cannot keep your text: copy it before you leave.");
    const now = performance.now(), waited = session.held.length > 0 ? 0 : now - session.waitsSince;
    /** @type {Act} */
    const alone = [tr("Edit alone"), () => this.goOnAlone(tr("Your text is an ordinary draft now."))];
    switch (session.end) {
      case "forbidden": return { words: tr("You may no longer edit this page, or your login has ended. The others do not see what you type.") + " " + where, action: alone };
      case "full": return { words: tr("This session has as many writers as it can take. The others do not see what you type.") + " " + where, action: alone };
      case "unknown": return { words: tr("This session cannot be continued.") + " " + where, action: alone };
      case "stranded": return { words: this.whyStranded() + " " + where, action: session.failure ? alone : undefined };
    }
    if (session.isTooLong) return { words: tr("The page is too long. Your changes are sent once you have shortened it.") };
    const lost = tr("The others do not see what you type.") + " " + where;
    if (session.merger.question.isOpen) {
      const why = this.isSaveRefused ? tr("Not saved: %s", tr("Choose first what to keep.")) : tr("The others have changed the same words. Choose above the text what to keep.");
      return { words: why + " " + tr("Until then, the others do not see what you type.") };
    }
    if (now - session.heardAt > warnAfter) return { words: tr("The connection is lost.") + " " + lost, help: helpOnFailures };
    if (session.isMerging && session.failure) return { words: whyNotSaved(session.failure) + " " + lost, action: alone };
    if (session.isMerging && session.isTyping && now - session.waitsSince > warnAfter) {
      return { words: tr("The others have written here too. Stop typing for a moment, and both are merged.") };
    }
    if (Math.max(away, waited) > warnAfter || problem === "failed") {
      const why = problem === "away" || problem === "failed" ? explain(problem) : tr("Your last changes are not confirmed yet.");
      const mayTakeOver = host !== undefined && Math.max(away, waited) > takeOverAfter;
      return { words: why + " " + lost, action: mayTakeOver ? [tr("Reconnect"), () => this.run(() => this.takeOver())] : undefined, help: helpOnFailures };
    }
    if (problem === "conflict" || problem === "by_hand") {
      const words = session.wasRescued ? tr("What you wrote while you were cut off is saved, as another version of the page.") : explain(problem);
      if (problem === "by_hand") return { words, action: [tr("Compare the versions"), () => this.editAlone()] };
      return { words, action: [tr("Keep what both added"), () => this.run(() => this.unite())] };
    }
    if (problem === "gone" || problem === "moved") return { words: explain(problem), action: [tr("Save"), () => this.run(() => this.save())], other: alone };
    return problem && problem !== "away" ? { words: explain(problem), action: alone } : { words: "" };
  }

  whyStranded() {
    const { failure, isLeaving } = this.session;
    if (failure) return whyNotSaved(failure);
    if (isLeaving) return tr("Saving …");
    return tr("The session has gone on without your last changes. Stop typing for a moment, and they are saved beside it.");
  }

  /**
   * Has the host carry out a command, and says why if that fails.
   * @param {"save" | "unite" | "take_over"} command
   * @param {string} done
   */
  async command(command, done) {
    const { body, response, detail } = await this.session.command(command);
    if (!body) this.refuse(whyNotSaved({ response, detail }));
    else if (body.problem) this.refuse(explain(body.problem));
    else say(this.form, done);
    return body?.problem;
  }

  async save() {
    say(this.form, tr("Saving …"));
    if (!await this.writing.ready()) return say(this.form, tr("Not saved yet, because a file is missing. To save without it, save again."));
    if (!await this.session.isConfirmedSoon()) return this.refuse(tr("Not saved, because your last changes are not confirmed yet."));
    const problem = await this.command("save", tr("Saved for everybody, %s.", new Date().toLocaleTimeString(localeOfPage())));
    if (problem === "") fieldOf(this.form, "summary").value = "";
  }

  unite() {
    return this.command("unite", tr("The text has what both versions added. Check the places where both wrote."));
  }

  async takeOver() {
    const problem = await this.command("take_over", tr("The session goes on."));
    if (problem === "gone") this.session.rescue(true); // it has no copy of the session
  }

  /** Saves, and opens the ordinary editor, which has the writer's private draft, or asks about a conflict. */
  editAlone() {
    return this.run(() => this.leave("?edit&alone"));
  }

  /** Done saves. It leaves only once another node or the page has the text, or else the draft stays. */
  async leave(query = "") {
    const { session } = this;
    say(this.form, tr("Saving …"));
    await this.writing.ready();
    const problem = await session.saveAndLeave();
    const canSave = (problem === undefined || problem === "away") && (!session.end || session.end === "stranded");
    if (canSave) await Promise.race([session.rescue(true), new Promise((done) => setTimeout(done, takeOverAfter / 3))]);
    if (canSave && session.end !== "over") {
      if (session.end === "stranded") session.failure ??= { response: null };
      return say(this.form, ""); // the bar says why, for as long as that is true
    }
    this.writing.editor.lock(true);
    session.stop();
    await (problem === "" || canSave ? session.keeper.forget() : session.keeper.leave());
    location.assign(pagePath(session.page) + query);
  }

  /** The text is saved, and there is no session to go on with. */
  async finish() {
    const { session } = this;
    session.stop();
    this.writing.editor.lock(true);
    const done = Object.assign(partOf(document, "cancel"), { textContent: tr("Done"), className: "btn go" });
    done.addEventListener("click", (event) => event.stopImmediatePropagation(), { capture: true }); // a plain link: it discards nothing
    this.form.addEventListener("submit", (event) => this.take(event, async () => {}), { capture: true });
    say(this.form, "");
    this.show("together-trouble", { words: "" });
    this.show("together", { words: tr("The session has ended. Your text is saved."), action: [tr("Edit again"), () => location.reload()] });
    await session.keeper.forget();
  }

  /**
   * Makes the text an ordinary draft. Its base is one that no node has, so that saving merges nothing unasked: others
   * may save the same words.
   * @param {string} words
   */
  async goOnAlone(words) {
    this.session.stop();
    delete this.form.dataset.shared;
    fieldOf(this.form, "base").value = unknownBase;
    this.show("together", { words: "" });
    this.show("together-trouble", { words });
    await this.writing.draft.keepAsNew();
    await this.session.keeper.forget();
    await this.followMove();
  }

  /** Takes that draft to the present name of its page. Under the old one, those could read it whom a move has shut out. */
  async followMove() {
    /** @type {{body?: {page: string}}} */
    const { body } = await ask("commands", { ticket: this.session.ticket, command: "locate" }, 10);
    const page = body?.page ?? this.session.page;
    if (page === editedPage()) return;
    const draft = { ...this.writing.draft.current(), page };
    this.writing.draft.handOver();
    await drafts.put(draft);
    location.assign(pagePath(page) + "?edit&draft=" + draft.key);
  }
}
