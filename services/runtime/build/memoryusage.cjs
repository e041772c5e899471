// A build cannot read /proc, where it would find its node: Landlock cannot open just the folder of each process.
// Node.js reads its resident size there, and so process.memoryUsage would throw. This takes the peak in its place.

const { getHeapStatistics } = require("node:v8");

/** @returns {number} bytes */
function rss() {
  return process.resourceUsage().maxRSS * 1024;
}

/** @returns {Record<string, number>} bytes */
function memoryUsage() {
  const heap = getHeapStatistics();
  return { rss: rss(), heapTotal: heap.total_heap_size, heapUsed: heap.used_heap_size, external: heap.external_memory ?? 0, arrayBuffers: 0 };
}

process.memoryUsage = Object.assign(memoryUsage, { rss });
