/** The messages of scripts in the language of the page, by their English text. Some have plural forms. */
declare const catalogue: Record<string, string | Record<string, string>>;
