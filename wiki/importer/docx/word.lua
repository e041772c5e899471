-- Prepares a Word document for HTML. The marks of footnotes become Markdown, in the form that Verbatim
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
  local class = math.mathtype == "DisplayMath" and "display" or "inline"
  return pandoc.Span({}, { class = class, ["data-tex"] = math.text })
end

-- A footnote is one line.
local function note(n)
  local line = pandoc.Span(pandoc.utils.blocks_to_inlines(n.content, { pandoc.Space() }))
  return footnote(pandoc.walk_inline(line, { Math = function(m) return pandoc.Math("InlineMath", m.text) end }).content)
end

local function span(s)
  if s.classes:includes("comment-start") then
    local inlines = pandoc.List({ pandoc.Str("Comment by " .. (s.attributes.author or "somebody") .. ":"), pandoc.Space() })
    inlines:extend(s.content)
    return footnote(inlines)
  end
  return s.identifier == "" and s.content or nil -- a bookmark stays
end

local function document(doc)
  doc.blocks:extend(notes)
  return doc
end

return {
  { Span = span, Note = note },
  { Pandoc = document },
  { Math = formula },
}
