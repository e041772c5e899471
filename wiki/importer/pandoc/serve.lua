-- Converts texts until the input ends. A request is "FORMAT SIZE\n" and the text. A response is "ok SIZE\n" and
-- the HTML, or "error SIZE\n" and the reason.

local function convert(text, format)
  -- Where pandoc knows the last argument, it lists the files that the reader may open.
  local document = pandoc.read(text, format, nil, {})
  return pandoc.write(document, "html")
end

local function respond(status, text)
  -- Windows would change the size by its line ends.
  text = text:gsub("\n", "\r")
  io.write(status, " ", #text, "\n", text)
  io.flush()
end

respond("ok", "")
for header in io.lines() do
  local format, size = header:match("^(%S+) (%d+)$")
  local ok, result = pcall(convert, io.read(tonumber(size)), format)
  respond(ok and "ok" or "error", tostring(result))
  -- Lua does not see how much memory the documents hold.
  collectgarbage()
end
