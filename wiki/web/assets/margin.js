// Puts comments beside their passages while the window is wide. They stay where they are in the document.
"use strict";

/**
 * keepBeside returns a function that takes the threads and forms to be placed, each with its passage.
 * @param {HTMLElement} main
 * @param {MediaQueryList} wide
 */
function keepBeside(main, wide) {
  const gap = 10; // pixels between two of them
  /** @type {Map<HTMLElement, Range>} */
  let passages = new Map();
  const resized = new ResizeObserver(() => requestAnimationFrame(place));

  function place() {
    const placed = wide.matches ? Array.from(passages).filter(([box]) => box.isConnected) : [];
    main.parentElement?.classList.toggle("margin", placed.length > 0);
    for (const box of /** @type {NodeListOf<HTMLElement>} */ (main.querySelectorAll(".beside"))) {
      box.classList.toggle("beside", wide.matches && passages.has(box));
    }
    for (const [box] of placed) box.classList.add("beside");
    const origin = main.getBoundingClientRect().top;
    const wanted = placed.map(([box, range]) => ({ box, top: range.getBoundingClientRect().top - origin - gap, height: box.offsetHeight }));
    let free = gap;
    for (const { box, top, height } of wanted.sort((a, b) => a.top - b.top)) {
      free = Math.max(free, top);
      box.style.setProperty("--top", free + "px");
      free += height + gap;
    }
    main.style.minHeight = placed.length > 0 ? free + "px" : "";
  }

  wide.addEventListener("change", place);
  return (/** @type {Map<HTMLElement, Range>} */ now) => {
    passages = now;
    resized.disconnect();
    for (const box of [...main.querySelectorAll("article"), ...now.keys()]) resized.observe(box);
    place();
  };
}
