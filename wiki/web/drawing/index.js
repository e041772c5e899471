// Runs Excalidraw in a sandboxed frame, which has no origin and can load nothing. Only here is an uploaded drawing parsed.
// The page (assets/draw.js) sends requests, and hears "changed" and "save".
import { CaptureUpdateAction, Excalidraw, exportToSvg, FONT_FAMILY, hashElementsVersion, MainMenu, serializeAsJSON } from "@excalidraw/excalidraw";
import { createElement } from "react";
import { createRoot } from "react-dom/client";
import { followArrivals } from "./arrival.js";
import { withoutCroppedParts } from "./crop.js";
import { readScene, sideBySide } from "./scene.js";

/** @import { ExcalidrawImperativeAPI } from "@excalidraw/excalidraw/types" */

/** @type {Record<string, string>} Excalidraw's names for the languages of erwik */
const languages = { "de": "de-DE", "es": "es-ES", "fr": "fr-FR", "zh-Hans": "zh-CN" };
const dark = matchMedia("(prefers-color-scheme: dark)");

/** @type {ExcalidrawImperativeAPI} */
let board;
/** @type {() => Promise<void>} */
let awaitPictures;
/** The fingerprint of the scene that the page knows of. */
let reported = "";

/** @param {string} [background] */
function fingerprint(background = board.getAppState().viewBackgroundColor) {
  return hashElementsVersion(board.getSceneElements()) + background;
}

function reportChange() {
  if (reported === "" || reported === fingerprint()) return;
  reported = fingerprint();
  parent.postMessage("changed", "*");
}

/** Shows an empty board, and resolves once it takes a scene. @param {string} language @returns {Promise<string>} */
function start(language) {
  const root = createRoot(/** @type {Element} */ (document.getElementById("board")));
  const { SearchMenu, Help, ClearCanvas, ChangeCanvasBackground } = MainMenu.DefaultItems;
  const menu = createElement(MainMenu, null, ...[SearchMenu, Help, ClearCanvas, ChangeCanvasBackground].map((item) => createElement(item)));
  return new Promise((ready) => {
    const render = () => root.render(createElement(Excalidraw, {
      excalidrawAPI(api) {
        board = api;
        awaitPictures = followArrivals(api);
      },
      initialData: { appState: { currentItemFontFamily: FONT_FAMILY.Helvetica } },
      langCode: languages[language] ?? "en",
      theme: dark.matches ? "dark" : "light",
      UIOptions: { canvasActions: { export: false, loadScene: false, saveAsImage: false, saveToActiveFile: false } },
      aiEnabled: false,
      validateEmbeddable: false,
      handleKeyboardGlobally: true,
      onLinkOpen: (_, event) => event.preventDefault(),
      onChange() {
        ready("");
        reportChange();
      },
    }, menu));
    dark.addEventListener("change", render);
    render();
  });
}

/**
 * Puts a version on the board, and resolves to "" or to why it cannot. Undo does not take it away, lest a save drop it unseen.
 * @param {string} source
 */
async function add(source) {
  const scene = await readScene(source);
  if (typeof scene === "string") return scene;
  const present = board.getSceneElements(), elements = sideBySide(present, scene.elements);
  const { viewBackgroundColor } = present.length > 0 ? board.getAppState() : scene.appState;
  board.updateScene({ elements, appState: { viewBackgroundColor }, captureUpdate: CaptureUpdateAction.NEVER });
  board.addFiles(Object.values(scene.files));
  board.scrollToContent(elements, { fitToContent: true, viewportZoomFactor: 0.8 });
  reported = fingerprint(viewBackgroundColor);
  return "";
}

/** Resolves to the SVG with the scene in it, or to "" for an empty board. Its colours do not depend on the writer's theme. */
async function picture() {
  await awaitPictures();
  const { errorMessage } = board.getAppState();
  if (typeof errorMessage === "string") throw new Error(errorMessage); // the writer has yet to see that a picture was refused
  const { elements, files } = await withoutCroppedParts(board.getSceneElements(), board.getFiles());
  if (elements.length === 0) return "";
  const appState = { ...board.getAppState(), exportEmbedScene: true, exportBackground: true, exportWithDarkMode: false, exportScale: 1 };
  const svg = await exportToSvg({ elements, appState, files, skipInliningFonts: true });
  return new XMLSerializer().serializeToString(svg);
}

async function draft() {
  await awaitPictures();
  return serializeAsJSON(board.getSceneElements(), board.getAppState(), board.getFiles(), "local");
}

/** @type {Record<string, (argument: string) => Promise<string>>} */
const requests = { start, add, picture, draft };

addEventListener("message", async ({ source, data, ports }) => {
  if (source !== parent) return;
  try {
    const result = await requests[data.request](data.argument);
    reported ||= fingerprint();
    ports[0].postMessage({ result });
  } catch (error) {
    ports[0].postMessage({ error: String(error) });
  }
});
addEventListener("keydown", (event) => {
  if (!(event.ctrlKey || event.metaKey) || event.altKey || event.key.toLowerCase() !== "s") return;
  event.preventDefault();
  event.stopPropagation();
  parent.postMessage("save", "*");
}, true);
