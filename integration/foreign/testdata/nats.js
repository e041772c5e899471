// An unchanged npm nats client: it replies to js.upper, and prints the reply to a request of its own.
const { connect } = require("nats");

connect({ servers: "127.0.0.1:4222" }).then(async (nc) => {
  nc.subscribe("js.*", { queue: "js", callback: (_, m) => m.respond(m.string().toUpperCase()) });
  console.log((await nc.request("go.relay", "from npm", { timeout: 60000 })).string());
  await nc.jetstreamManager().catch((e) => console.log(e.api_error.description));
  await nc.drain();
});
