package filesys

import "testing"

func TestDescribe(t *testing.T) {
	isPage := func(file string) bool { return file == "HR/Pay.md" || file == "HR/工资.Markdown" }
	for want, names := range map[string][]string{
		"a copy of Pay.md":      {"Pay.bak", "Pay.md.save", "Pay.md.save.1", "Pay.md.bak", "Pay.md-e", "Pay.mde", "Pay.md.old.md", "Pay.md (SFConflict 2015-03-07-11-30-28)"},
		"a copy of 工资.Markdown": {"工资.Markdown.orig"},
		"a conflict copy of a page": {
			"Pay.sync-conflict-20260103-100000-ABCDEFG.md", "Pay (conflicted copy 2018-04-10 093612).md",
			"Pay (Ann's conflicted copy 2026-04-15) (1).md", "Pay (In Konflikt stehende Kopie von Ann 2026-11-01).md",
			"Pay_conflict-20180410-093612.md", "Pay (SFConflict ann@example.org 2015-03-07-11-30-28).md", "Pay.Conflict1.md", "Pay_LOCAL_4711.md",
			"Pay_LAPTOP_Jan-03-100000-2026_Conflict.md", "Pay (conflicted).md", "Pay (conflict_on_2026-01-03).md", "Pay.conflict1.md",
			"工资 (冲突副本 2026-01-03 100000).Markdown",
		},
		"one of Logseq's backups": {"logseq/bak/pages/Pay/2026.Desktop.md", "logseq/version-files/local/Pay.md"},
		"": {
			"Pay.md", "Pay.pdf", "Pay 2.md", "Pay.mdx", "Pay.md5", "Pay.md tips.md", "Other.md.bak", "Pay.md.assets/a.png",
			"Pay (conflict of interest 2026-01-03).md", "git.conflict.md", "logseq/bakery/Bread.md", "bak/Pay.md",
			"Study_BASE_2024.md", "Merge.Conflict.md", "Other.bak",
		},
	} {
		for _, name := range names {
			if got := DescribeStrayCopy("HR/"+name, isPage); got != want {
				t.Errorf("%s: got %q, want %q", name, got, want)
			}
		}
	}
}

func TestOriginalOfDuplicate(t *testing.T) {
	for want, files := range map[string][]string{
		"HR/Pay.md": {
			"HR/Pay 2.md", "HR/Pay (1).md", "HR/Pay(1).md", "HR/Pay copy.md", "HR/Pay copy 2.md", "HR/Pay - Copy.md", "HR/Pay - Copy (2).md",
			"HR/Pay (copy).md", "HR/Pay (Copy 2).md",
		},
		"Pay 2027.xlsx": {"Pay 2027 2.xlsx"},
		"":              {"Pay.md", "Pay 2027.md", "Pay2.md", "Pay copyright.md", "Pay 2.old/a", "HR/(1).md"},
	} {
		for _, file := range files {
			if got := OriginalOfDuplicate(file); got != want {
				t.Errorf("%s: got %q, want %q", file, got, want)
			}
		}
	}
}
