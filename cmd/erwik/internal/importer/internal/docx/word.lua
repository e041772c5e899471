-- Prepares a Word document for HTML. Formulas and the marks of footnotes become Markdown, in the form that Verbatim
-- of package draft gives it.

local notes = {}

local function verbatim(markdown)
  local digits = markdown:gsub(".", function(c) return string.format("%02x", c:byte()) end)
  return pandoc.Str("\u{FDD2}" .. digits .. "\u{FDD3}")
end

local function footnote(inlines)
  local mark = "[^" .. (#notes + 1) .. "]"
  table.insert(inlines, 1, pandoc.Space())
  table.insert(inlines, 1, verbatim(mark .. ":"))
  table.insert(notes, pandoc.Para(inlines))
  return verbatim(mark)
end

local function formula(math)
  local mark = math.mathtype == "DisplayMath" and "$$" or "$"
  local tex = math.text:gsub("[ \t\r\n]+", " "):gsub("^ ", ""):gsub(" $", "")
  return verbatim(mark .. tex .. mark)
end

local function span(s)
  if s.classes:includes("comment-start") then
    local inlines = pandoc.List({ pandoc.Str("Comment by " .. (s.attributes.author or "somebody") .. ":"), pandoc.Space() })
    inlines:extend(s.content)
    return footnote(inlines)
  end
  if s.classes:includes("deletion") then
    return pandoc.Strikeout(s.content)
  end
  return s.content
end

local function document(doc)
  local blocks = pandoc.List()
  if doc.meta.title then
    blocks:insert(pandoc.Header(1, pandoc.utils.stringify(doc.meta.title)))
  end
  -- Pandoc takes paragraphs with these styles out of the text.
  for _, key in ipairs({ "subtitle", "author", "date", "abstract" }) do
    local values = doc.meta[key] or {}
    if pandoc.utils.type(values) ~= "List" then
      values = doc.meta[key] and { values } or {}
    end
    for _, value in ipairs(values) do
      blocks:insert(pandoc.Para(pandoc.utils.stringify(value)))
    end
  end
  blocks:extend(doc.blocks)
  blocks:extend(notes)
  return pandoc.Pandoc(blocks)
end

return {
  { Math = formula },
  { Span = span, Note = function(note) return footnote(pandoc.utils.blocks_to_inlines(note.content, { pandoc.Space() })) end },
  { Pandoc = document },
}
