package node

import (
	"regexp"
	"testing"
)

func TestClosedTitleStaysHidden(t *testing.T) {
	t.Parallel()
	o := newOffice(t, Config{})
	o.operator.restrict("HR/Open", "users", "hana")
	o.hana.create("HR", "# Layoffs")
	o.hana.create("HR/Open", "# Canteen")
	o.rita.awaitMenu("HR", "Open")
	o.hana.await("/HR/Open", "Layoffs")
	for _, path := range []string{"/HR/Open", "/HR", "/HR?delete-folder", "/-/pages", "/-/pages?part=menu", "/-/recent", "/-/backlinks/HR", "/-/access?page=HR/Open"} {
		o.rita.lacks(path, "Layoffs")
	}
	o.rita.want(404, "GET", "/-/access?page=HR", "")
	o.rita.await("/-/access?page=HR/Open", "“Canteen” has its own rule")
	o.hana.create("HR/pay", "# Salaries")
	o.hana.await("/-/access?page=HR/pay", "“Salaries” follows the rule for “Layoffs”. <small>In the folder HR<")
	o.hana.want(204, "PUT", "favourites?page=HR", "")
	o.hana.want(200, "GET", "favourites", "", `"title":"Layoffs"`)
}

func TestDuplicateKeepsReaders(t *testing.T) {
	t.Parallel()
	o := newOffice(t, Config{})
	o.hana.attach("HR/pay.csv")
	o.hana.create("HR", "[[HR/pay.csv]]")
	o.rita.want(404, "GET", "/HR?duplicate", "")
	o.hana.want(303, "POST", "/HR", "action=duplicate&to=Closed&rule=on")
	o.hana.want(200, "GET", "/-/files/Closed/pay.csv", "")
	o.rita.want(404, "GET", "/-/files/Closed/pay.csv", "")
	o.rita.want(404, "GET", "/Closed", "")

	o.hana.want(409, "POST", "/HR", "action=duplicate&to=Open&confirm=Other", "rita")
	o.hana.want(303, "POST", "/HR", "action=duplicate&to=Open&confirm=Open")
	o.rita.want(200, "GET", "/-/files/Open/pay.csv", "")
	o.hana.want(409, "POST", "/-/files/HR/pay.csv", "action=move&to=pay.csv", "rita")
}

func TestDeleteFolderObeysRules(t *testing.T) {
	t.Parallel()
	o := newOffice(t, Config{})
	o.operator.restrict("F/Secret", "root", "root")
	o.operator.restrict("F/Fixed", "users", "root")
	for _, name := range []string{"F/Secret", "F/Fixed", "F/Plain"} {
		o.root.create(name, "text")
	}
	o.hana.lacks("/F?delete-folder", "Secret")
	question := o.hana.want(200, "GET", "/F?delete-folder", "", "This deletes 1 page.", "In all: 1.")
	digest := regexp.MustCompile(`name="digest" value="(\w+)"`).FindStringSubmatch(question)[1]
	o.hana.want(303, "POST", "/F", "action=delete-folder&digest="+digest)
	o.root.awaitMenu("F", "Fixed Secret")
}

func TestDuplicateLeavesClosedFile(t *testing.T) {
	t.Parallel()
	o := newOffice(t, Config{})
	o.hana.attach("HR/pay.csv")
	o.hana.create("Open", "[[HR/pay.csv]]")
	o.hana.want(303, "POST", "/Open", "action=duplicate&to=Copy")
	o.hana.want(200, "GET", "/Copy", "", `href="/-/files/HR/pay.csv`)
	o.hana.want(404, "GET", "/-/files/Copy/pay.csv", "")
}
