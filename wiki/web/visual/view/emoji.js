// Finds emoji by the short codes that pages know, such as :smile:.
import { nameToEmoji } from "gemoji";

const common = ["+1", "smile", "tada", "white_check_mark", "x", "warning", "bulb", "heart", "eyes", "rocket", "question", "star"];
const mostOffered = 30;

/**
 * Returns the emoji with a word that begins so, the shortest names first. Without one, it returns common ones.
 * @param {string} typed
 */
export function findEmoji(typed) {
  const wanted = "_" + typed.toLowerCase();
  const names = typed ? Object.keys(nameToEmoji).filter((name) => ("_" + name).includes(wanted)).sort((a, b) => a.length - b.length) : common;
  return names.slice(0, mostOffered).map((name) => ({ name, emoji: nameToEmoji[name] }));
}
