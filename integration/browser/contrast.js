// The visible words whose contrast to their background is below 4.5:1, or 3:1 if they are
// large (WCAG 2.2, 1.4.3). Each comes with its contrast.
(() => {
  const canvas = document.createElement("canvas").getContext("2d", { willReadFrequently: true });
  const rgba = (colour) => {
    canvas.clearRect(0, 0, 1, 1);
    canvas.fillStyle = colour;
    canvas.fillRect(0, 0, 1, 1);
    const [r, g, b, a] = canvas.getImageData(0, 0, 1, 1).data;
    return [r, g, b, a / 255];
  };
  const over = (top, below) => top.slice(0, 3).map((v, i) => v * top[3] + below[i] * (1 - top[3])).concat(1);
  const light = (c) => {
    const [r, g, b] = c.map((v) => (v /= 255) <= 0.04045 ? v / 12.92 : ((v + 0.055) / 1.055) ** 2.4);
    return 0.2126 * r + 0.7152 * g + 0.0722 * b;
  };
  const ground = (e) => {
    if (!e) return rgba("canvas");
    const own = rgba(getComputedStyle(e).backgroundColor);
    return own[3] === 1 ? own : over(own, ground(e.parentElement));
  };
  const seen = new Set(), words = document.createTreeWalker(document.body, NodeFilter.SHOW_TEXT), bad = [];
  for (let t = words.nextNode(); t; t = words.nextNode()) {
    const e = t.parentElement, style = getComputedStyle(e);
    if (!t.data.trim() || seen.has(e) || !e.checkVisibility({ opacityProperty: true, visibilityProperty: true }) || e.closest(".sr, :disabled")) continue;
    seen.add(e);
    let opacity = 1;
    for (let up = e; up; up = up.parentElement) opacity *= getComputedStyle(up).opacity;
    const below = ground(e), colour = rgba(style.color);
    const [a, b] = [light(over([...colour.slice(0, 3), colour[3] * opacity], below)), light(below)];
    const contrast = (Math.max(a, b) + 0.05) / (Math.min(a, b) + 0.05), size = parseFloat(style.fontSize);
    if (contrast < (size >= 24 || size >= 18.66 && style.fontWeight >= 700 ? 3 : 4.5)) bad.push(t.data.trim().slice(0, 30) + " " + contrast.toFixed(2));
  }
  return bad.join("; ");
})()
