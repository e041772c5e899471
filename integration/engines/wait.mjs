import { setTimeout } from "node:timers/promises";

export const patience = 60000; // ms

// eventually waits for a condition. That may throw meanwhile, as it does while a page loads.
export async function eventually(what, condition) {
  const deadline = Date.now() + patience;
  let lastError = "";
  while (Date.now() < deadline) {
    try {
      if (await condition()) return;
    } catch (error) {
      lastError = error.message;
    }
    await setTimeout(50);
  }
  throw new Error(`timed out: ${what}\n${lastError}`);
}
