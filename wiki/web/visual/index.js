// The entry of the bundle visual.js.
