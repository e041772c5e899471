// Excalidraw saves the whole of a cropped picture, and only lays a mask over it. Any reader could take that away.

/** @import { ExcalidrawElement, ExcalidrawImageElement, FileId, ImageCrop } from "@excalidraw/excalidraw/element/types" */
/** @import { BinaryFileData, BinaryFiles, DataURL } from "@excalidraw/excalidraw/types" */

/** The most pixels on a side of what is left of an SVG. */
const longestSide = 2880;

/**
 * Returns how many pixels stand for one of the original. An SVG has none, and gets two for each that the drawing shows.
 * @param {BinaryFileData} file @param {ExcalidrawImageElement} part @param {ImageCrop} crop
 */
function scaleOf(file, part, crop) {
  if (file.mimeType !== "image/svg+xml") return 1;
  return Math.min(2 * part.width / crop.width, longestSide / Math.max(crop.width, crop.height));
}

/**
 * Resolves to a new file with only the pixels that a crop leaves. They are not flipped, since the element does that.
 * @param {BinaryFileData} file @param {ExcalidrawImageElement} part @param {ImageCrop} crop
 * @returns {Promise<BinaryFileData>}
 */
async function visiblePart(file, part, crop) {
  const picture = new Image();
  picture.src = file.dataURL;
  await picture.decode();
  const scale = scaleOf(file, part, crop), pixels = (/** @type {number} */ length) => Math.round(length * scale);
  const canvas = document.createElement("canvas");
  canvas.width = Math.max(1, pixels(crop.x + crop.width) - pixels(crop.x));
  canvas.height = Math.max(1, pixels(crop.y + crop.height) - pixels(crop.y));
  const context = /** @type {CanvasRenderingContext2D} */ (canvas.getContext("2d"));
  context.drawImage(picture, -pixels(crop.x), -pixels(crop.y), pixels(crop.naturalWidth), pixels(crop.naturalHeight));
  const mimeType = file.mimeType === "image/jpeg" ? file.mimeType : "image/png";
  const id = /** @type {FileId} */ (crypto.getRandomValues(new Uint32Array(4)).join("-"));
  return { id, mimeType, dataURL: /** @type {DataURL} */ (canvas.toDataURL(mimeType, 0.92)), created: Date.now() };
}

/**
 * Resolves to a scene that looks the same, and has only the files that its elements show, without what is cropped.
 * @param {readonly ExcalidrawElement[]} all @param {BinaryFiles} originals
 */
export async function withoutCroppedParts(all, originals) {
  /** @type {BinaryFiles} */
  const files = {};
  /** @param {ExcalidrawElement} part @returns {Promise<ExcalidrawElement>} */
  async function keepVisible(part) {
    if (part.type !== "image" || !part.fileId || !originals[part.fileId]) return part;
    const file = part.crop ? await visiblePart(originals[part.fileId], part, part.crop) : originals[part.fileId];
    const fileId = part.crop ? file.id : part.fileId;
    files[fileId] = file;
    return { ...part, fileId, crop: null };
  }
  return { elements: await Promise.all(all.map(keepVisible)), files };
}
