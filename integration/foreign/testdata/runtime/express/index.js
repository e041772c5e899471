// Notes behind a cookie login, in SQLite.
const { randomUUID } = require("node:crypto");
const fs = require("node:fs");
const cookieParser = require("cookie-parser");
const express = require("express");
const { Database } = require("node-sqlite3-wasm");

const file = `${process.env.DATA_DIR}/notes.db`;
fs.rmSync(`${file}.lock`, { recursive: true, force: true }); // this library leaves it behind when it is killed
const db = new Database(file);
db.exec("CREATE TABLE IF NOT EXISTS logins (id, name); CREATE TABLE IF NOT EXISTS notes (text)");

const app = express().use(cookieParser());
app.post("/login", (request, response) => {
  const id = randomUUID();
  db.run("INSERT INTO logins VALUES (?, ?)", [id, request.query.name]);
  response.cookie("login", id).send("welcome");
});
app.get("/headers", (request, response) => response.json(request.headers));
app.use((request, response, next) => {
  response.locals.user = db.get("SELECT name FROM logins WHERE id = ?", [request.cookies.login ?? ""]);
  return response.locals.user ? next() : response.status(401).send("log in");
});
app.post("/notes", (request, response) => {
  db.run("INSERT INTO notes VALUES (?)", [request.query.text]);
  response.send("saved");
});
app.get("/notes", (request, response) => {
  const notes = db.all("SELECT text FROM notes").map((row) => row.text);
  response.send(`${fs.readFileSync("edition", "utf8")} edition for ${response.locals.user.name}: ${notes.join(" ")}`);
});
app.listen(process.env.PORT, "127.0.0.1");
