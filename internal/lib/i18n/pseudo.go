package i18n

import "strings"

// pseudoMessages returns all messages of a domain in English, with accents.
func pseudoMessages(domain Domain) (map[string]Translation, error) {
	messages, err := German.Messages(domain) // that of English is not whole
	if err != nil {
		return nil, err
	}
	english, err := English.Messages(domain)
	if err != nil {
		return nil, err
	}
	for name := range messages {
		forms, found := english[name]
		if !found {
			forms = Translation{"other": name}
		}
		for form, text := range forms {
			forms[form] = accented(text)
		}
		messages[name] = forms
	}
	return messages, nil
}

// accented replaces the ASCII letters of a format, except those of its placeholders.
func accented(format string) string {
	lower, upper := []rune("åƀçđéƒĝĥîĵķļḿñöṕǫŕšŧûṽŵẋýž"), []rune("ÅƁÇĐÉƑĜĤÎĴĶĻḾÑÖṔǪŔŠŦÛṼŴẊÝŽ")
	accent := func(r rune) rune {
		switch {
		case 'a' <= r && r <= 'z':
			return lower[r-'a']
		case 'A' <= r && r <= 'Z':
			return upper[r-'A']
		}
		return r
	}
	var out strings.Builder
	from := 0
	for _, at := range verb.FindAllStringIndex(format, -1) {
		out.WriteString(strings.Map(accent, format[from:at[0]]))
		out.WriteString(format[at[0]:at[1]])
		from = at[1]
	}
	return out.String() + strings.Map(accent, format[from:])
}
