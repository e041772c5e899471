function handle({path, query, headers}) {
  switch (path) {
    case "/loop": for (;;) {}
    case "/hog": for (const all = []; ;) all.push(new Uint8Array(1 << 20).fill(1))
    case "/flood": for (let i = 0; i < 20000; i++) console.log("flood", i); return "flooded"
    case "/throw": throw new Error("thrown with " + env.SECRET)
    case "/deep": return query.n > 0 ? call("js", "/deep?n=" + (query.n - 1)) : "depth " + headers["erwik-depth"]
    case "/caller": return "caller " + headers["erwik-calling-service"]
    case "/ask": return call(query.service, query.path)
  }
  return "fine"
}
