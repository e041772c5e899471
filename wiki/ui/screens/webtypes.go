package screens

import "github.com/erwik/erwik/wiki/web"

// The screens whose data is a type of package web. Some types serve two templates, so they cannot name theirs.
var (
	Page          = shownBy[*web.Page]("page")
	Missing       = shownBy[*web.Missing]("missing")
	Absent        = shownBy[*web.Error]("absent") // a page that may not have been copied yet
	Conflict      = shownBy[*web.Conflict]("conflict")
	Edit          = shownBy[*web.Edit]("edit")
	Delete        = shownBy[*web.Delete]("delete")
	Confirm       = shownBy[*web.Confirm]("confirm")
	NewPage       = shownBy[*web.NewPage]("new")
	History       = shownBy[*web.History]("history")
	Diff          = shownBy[*web.Diff]("diff")
	Blame         = shownBy[*web.Blame]("blame")
	Folder        = shownBy[*web.Folder]("folder")
	Tags          = shownBy[*web.Tags]("tags")
	List          = shownBy[*web.List]("list")
	Recent        = shownBy[*web.Recent]("recent")
	Deleted       = shownBy[*web.Recent]("deleted")
	Files         = shownBy[*web.Files]("files")
	File          = shownBy[*web.File]("file")
	Nodes         = shownBy[*web.Mesh]("nodes")
	Services      = shownBy[*web.ServicesList]("services")
	Service       = shownBy[*web.ServicePage]("service")
	ServiceTable  = shownBy[*web.ServiceTable]("servicetable") // within a page; it has no layout
	SearchForm    = shownBy[*web.Chrome]("find")               // that of the layout, alone
	NothingShared = shownBy[*web.Chrome]("nothing shared")
	Login         = shownBy[*web.Login]("login")
	Name          = shownBy[*web.Name]("name")
	Error         = shownBy[*web.Error]("error")
	Refusal       = shownBy[*web.Error]("refusal") // within the screen of a form; it has no layout
)

// bare is a screen whose template gets a type of package web as it is.
type bare struct {
	web.Content
	template string
}

func (b bare) templateName() string { return b.template }

func shownBy[Data web.Content](template string) func(Data) Screen {
	return func(data Data) Screen { return bare{data, template} }
}

// dataOf returns what the template of a screen gets.
func dataOf(s Screen) web.Content {
	if b, isBare := s.(bare); isBare {
		return b.Content
	}
	return s
}
