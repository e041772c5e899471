package screens

import "github.com/erwik/erwik/wiki/web"

// An embedded type hides each of its own fields that has its name, as Page would hide web.Chrome.Page from the
// templates. So screens embed the released types under names that no field has.
type (
	BlameData        = web.Blame
	ChromeData       = web.Chrome
	ConfirmData      = web.Confirm
	ConflictData     = web.Conflict
	DeleteData       = web.Delete
	DiffData         = web.Diff
	EditData         = web.Edit
	ErrorData        = web.Error
	FileData         = web.File
	FilesData        = web.Files
	FolderData       = web.Folder
	HistoryData      = web.History
	ListData         = web.List
	LoginData        = web.Login
	MeshData         = web.Mesh
	MissingData      = web.Missing
	MoveData         = web.Move
	NameData         = web.Name
	NewPageData      = web.NewPage
	PageData         = web.Page
	RecentData       = web.Recent
	SearchData       = web.Search
	ServicePageData  = web.ServicePage
	ServiceTableData = web.ServiceTable
	ServicesListData = web.ServicesList
	TagsData         = web.Tags
)

// Page is a page to read.
type Page struct{ *PageData }

func (Page) templateName() string { return "page" }

// Missing stands where no page is.
type Missing struct{ *MissingData }

func (Missing) templateName() string { return "missing" }

// Absent stands where a page may not have been copied yet.
type Absent struct{ *ErrorData }

func (Absent) templateName() string { return "absent" }

// Conflict is a page in conflict.
type Conflict struct{ *ConflictData }

func (Conflict) templateName() string { return "conflict" }

// Edit is the editor.
type Edit struct{ *EditData }

func (Edit) templateName() string { return "edit" }

// Delete asks whether to delete a page.
type Delete struct{ *DeleteData }

func (Delete) templateName() string { return "delete" }

// Move asks for a new name.
type Move struct{ *MoveData }

func (Move) templateName() string { return "move" }

// Confirm asks whether a form may change who can read.
type Confirm struct{ *ConfirmData }

func (Confirm) templateName() string { return "confirm" }

// NewPage asks for the name of a new page.
type NewPage struct{ *NewPageData }

func (NewPage) templateName() string { return "new" }

// History lists the revisions of a page.
type History struct{ *HistoryData }

func (History) templateName() string { return "history" }

// Diff compares two revisions.
type Diff struct{ *DiffData }

func (Diff) templateName() string { return "diff" }

// Blame shows who wrote each line.
type Blame struct{ *BlameData }

func (Blame) templateName() string { return "blame" }

// Folder lists a folder.
type Folder struct{ *FolderData }

func (Folder) templateName() string { return "folder" }

// Search lists the results of a search.
type Search struct{ *SearchData }

func (Search) templateName() string { return "search" }

// Tags lists the tags.
type Tags struct{ *TagsData }

func (Tags) templateName() string { return "tags" }

// List is any other list of pages.
type List struct{ *ListData }

func (List) templateName() string { return "list" }

// Recent lists the recent changes.
type Recent struct{ *RecentData }

func (Recent) templateName() string { return "recent" }

// Deleted lists the deleted pages.
type Deleted struct{ *RecentData }

func (Deleted) templateName() string { return "deleted" }

// Files lists the files.
type Files struct{ *FilesData }

func (Files) templateName() string { return "files" }

// File is one file, with its history.
type File struct{ *FileData }

func (File) templateName() string { return "file" }

// Nodes shows the mesh.
type Nodes struct{ *MeshData }

func (Nodes) templateName() string { return "nodes" }

// Services lists the services.
type Services struct{ *ServicesListData }

func (Services) templateName() string { return "services" }

// Service is one service.
type Service struct{ *ServicePageData }

func (Service) templateName() string { return "service" }

// ServiceTable is the table of services within a page; it has no layout.
type ServiceTable struct{ *ServiceTableData }

func (ServiceTable) templateName() string { return "servicetable" }

// SearchForm is the search form of the layout, alone.
type SearchForm struct{ *ChromeData }

func (SearchForm) templateName() string { return "find" }

// Login asks for the edit token.
type Login struct{ *LoginData }

func (Login) templateName() string { return "login" }

// Name asks for the reader's name.
type Name struct{ *NameData }

func (Name) templateName() string { return "name" }

// Error explains a failed request.
type Error struct{ *ErrorData }

func (Error) templateName() string { return "error" }
