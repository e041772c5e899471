package notify

import (
	"slices"
	"strings"

	"github.com/erwik/erwik/internal/lib/lazyregexp"
)

// This file tells a refusal of one mail from a failure of the whole channel. The step does not: Postfix refuses a
// sender after RCPT, and Exchange and Gmail do so after the text.

var (
	// enhancedStatus matches the code of RFC 3463 with which a permanent refusal may begin.
	enhancedStatus = lazyregexp.New(`^5\.\d{1,3}\.\d{1,3}\b`)
	// unknownUser matches how servers without such codes, like Exim and qmail, say that a mailbox does not exist.
	unknownUser = lazyregexp.New(`(?i)no such (user|mailbox)|unknown (user|recipient)|user unknown|unroute?able address|no mailbox here`)
	// aboutSender matches where they say the same of the sender.
	aboutSender = lazyregexp.New(`(?i)sender|verif`)
)

// keepUnless postpones a refused mail, unless the fault is known to be its own. Other mails go on, because it may be.
func keepUnless(ownFault func(attempt) bool, a attempt) attempt {
	if a.verdict == refused && !ownFault(a) {
		a.verdict, a.wait = postponed, pauseTime
	}
	return a
}

// blamesRecipient judges a refusal of RCPT.
func blamesRecipient(a attempt) bool {
	switch enhancedStatus.FindString(a.text) {
	case "":
		return unknownUser.MatchString(a.text) && !aboutSender.MatchString(a.text)
	case "5.2.1", "5.2.2": // a mailbox that is disabled or full; after the text, Exchange means the sender's
		return true
	}
	return blamesText(a)
}

// blamesText judges a refusal of the text. Some servers look at the recipient only then.
func blamesText(a attempt) bool {
	code := enhancedStatus.FindString(a.text)
	badAddress := slices.Contains([]string{"5.1.1", "5.1.2", "5.1.3", "5.1.4", "5.1.6", "5.1.10"}, code)
	tooLarge := code == "5.2.3" || code == "5.3.4"
	badContent := strings.HasPrefix(code, "5.6.")
	return badAddress || tooLarge || badContent
}
